// SPDX-License-Identifier: Apache-2.0
import java.io.IOException;
import java.lang.module.FindException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * Checks staged artifacts before they are published: what Maven Central demands, and what users
 * need. It prints a list of the artifacts, and ends with 1 if something is wrong. {@code ./release}
 * runs this file as it is.
 *
 * <p>Arguments: the folder, which is a Maven repository, and the list of libraries inside our jars
 * with their licences.
 */
public final class CheckStaged {
  private static final String GROUP = "io.holdfast";
  private static final String BOM = "holdfast-bom";
  private static final Pattern CHECKSUM = Pattern.compile(".*\\.(md5|sha1|sha256|sha512)");

  private final Map<String, Document> poms = new TreeMap<>();
  private final Map<String, Path> folders = new TreeMap<>();
  private final Set<String> moduleNames = new TreeSet<>();
  private final List<Pattern> licensed = new ArrayList<>();
  private final Set<String> faults = new LinkedHashSet<>();

  public static void main(String[] arguments) throws Exception {
    CheckStaged check = new CheckStaged(Path.of(arguments[0]), Path.of(arguments[1]));
    for (String artifact : check.poms.keySet()) {
      check.checkPom(artifact);
      check.checkFiles(artifact);
    }
    check.checkBom();
    check.faults.forEach(System.err::println);
    System.exit(check.faults.isEmpty() ? 0 : 1);
  }

  private CheckStaged(Path repository, Path libraries) throws Exception {
    try (Stream<Path> files = Files.walk(repository)) {
      for (Path pom : files.filter(file -> file.toString().endsWith(".pom")).toList()) {
        Document document =
            DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
        String artifact = texts(document, "/project/artifactId").get(0);
        poms.put(artifact, document);
        folders.put(artifact, pom.getParent());
      }
    }
    if (poms.isEmpty()) {
      faults.add(repository + " has no POM: nothing would be published");
    }
    for (String line : Files.readAllLines(libraries)) {
      String coordinates = line.split(" ", 2)[0];
      if (coordinates.matches("[\\w.*-]+:[\\w.*-]+")) {
        licensed.add(Pattern.compile(coordinates.replace(".", "\\.").replace("*", ".*")));
      }
    }
  }

  private void checkPom(String artifact) throws Exception {
    Document pom = poms.get(artifact);
    for (String element :
        List.of(
            "name",
            "description",
            "url",
            "licenses/license/name",
            "developers/developer/name",
            "scm/url")) {
      if (texts(pom, "/project/" + element).isEmpty()) {
        fault(artifact, "its POM has no " + element);
      }
    }
    for (String element :
        List.of("parent", "build", "profiles", "dependencies/dependency[scope='test']")) {
      if (!texts(pom, "/project/" + element).isEmpty()) {
        fault(artifact, "its POM has " + element + ", which concerns our build only");
      }
    }
    if (version(artifact).endsWith("-SNAPSHOT")) {
      fault(artifact, "it has version " + version(artifact) + ", and only releases are published");
    }
    for (String dependency :
        texts(pom, "/project/dependencies/dependency[groupId='" + GROUP + "']/artifactId")) {
      if (!poms.containsKey(dependency)) {
        fault(artifact, "it depends on " + dependency + ", which is not published");
      }
    }
  }

  private void checkFiles(String artifact) throws Exception {
    List<Path> files;
    try (Stream<Path> all = Files.list(folders.get(artifact))) {
      files = all.filter(file -> !CHECKSUM.matcher(file.toString()).matches()).sorted().toList();
    }
    System.out.printf("%s:%s:%s%n", GROUP, artifact, version(artifact));
    for (Path file : files) {
      if (file.toString().endsWith(".asc")) {
        continue;
      }
      System.out.printf(
          Locale.ROOT,
          "  %,10d KB  %s%n",
          Math.max(1, Files.size(file) / 1024),
          file.getFileName());
      if (!files.contains(Path.of(file + ".asc"))) {
        fault(artifact, file.getFileName() + " has no signature");
      }
      if (file.toString().endsWith(".jar")) {
        checkJar(artifact, file);
      }
    }
    if (!isJar(artifact)) {
      return;
    }
    for (String end :
        List.of(".jar", "-sources.jar", "-javadoc.jar", "-cyclonedx.json", "-cyclonedx.xml")) {
      if (!files.contains(file(artifact, end))) {
        fault(artifact, "it has no " + file(artifact, end).getFileName());
      }
    }
    checkModuleName(artifact);
  }

  /**
   * Each jar has our licence and notice. A jar that carries libraries of others has the list of
   * their licences.
   */
  private void checkJar(String artifact, Path path) throws Exception {
    try (JarFile jar = new JarFile(path.toFile())) {
      for (String entry : List.of("META-INF/LICENSE", "META-INF/NOTICE")) {
        if (jar.getEntry(entry) == null) {
          fault(artifact, path.getFileName() + " has no " + entry);
        }
      }
      boolean carriesLibraries =
          jar.stream()
              .map(entry -> entry.getName())
              .anyMatch(
                  name ->
                      name.endsWith(".jar")
                          || name.endsWith(".class") && !name.startsWith("io/holdfast/"));
      if (!carriesLibraries) {
        return;
      }
      if (jar.getEntry("META-INF/THIRD-PARTY.txt") == null) {
        fault(
            artifact,
            path.getFileName() + " has libraries of others, and no META-INF/THIRD-PARTY.txt");
      }
    }
    Path list = file(artifact, "-cyclonedx.xml");
    if (!Files.exists(list)) {
      return; // a fault of its own
    }
    Document sbom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(list.toFile());
    List<String> groups = texts(sbom, "/bom/components/component/group");
    List<String> names = texts(sbom, "/bom/components/component/name");
    IntStream.range(0, names.size())
        .mapToObj(i -> groups.get(i) + ":" + names.get(i))
        .filter(library -> !library.startsWith(GROUP + ":"))
        .filter(
            library -> licensed.stream().noneMatch(pattern -> pattern.matcher(library).matches()))
        .forEach(
            library -> fault(artifact, "THIRD-PARTY.txt does not name the licence of " + library));
  }

  private void checkModuleName(String artifact) throws IOException {
    Path path = file(artifact, ".jar");
    try (JarFile jar = new JarFile(path.toFile())) {
      String name = jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name");
      if (name == null || name.endsWith(".unpublished") || !moduleNames.add(name)) {
        fault(artifact, "its module.name is missing, or another jar has the same one: " + name);
      }
    }
    try {
      Set<ModuleReference> modules = ModuleFinder.of(path).findAll();
      if (modules.size() != 1) {
        fault(artifact, "it is not one Java module, but " + modules);
      }
    } catch (FindException e) {
      fault(artifact, "it cannot be a Java module: " + e.getMessage());
    }
  }

  private void checkBom() throws Exception {
    Document bom = poms.get(BOM);
    Set<String> managed = new TreeSet<>();
    if (bom != null) {
      String dependency = "/project/dependencyManagement/dependencies/dependency";
      managed.addAll(
          texts(
              bom,
              dependency + "[groupId='" + GROUP + "'][version='" + version(BOM) + "']/artifactId"));
      String others = "[artifactId!='jackson-bom'][artifactId!='tink']";
      if (managed.size() != texts(bom, dependency + others).size()) {
        fault(BOM, "it manages other artifacts than ours, Jackson's and Tink, or other versions");
      }
    }
    for (String artifact : poms.keySet()) {
      if (isJar(artifact) && !managed.contains(artifact)) {
        fault(artifact, "it is not in " + BOM);
      }
    }
  }

  private boolean isJar(String artifact) throws Exception {
    return !texts(poms.get(artifact), "/project/packaging").equals(List.of("pom"));
  }

  private String version(String artifact) {
    return folders.get(artifact).getFileName().toString();
  }

  private Path file(String artifact, String end) {
    return folders.get(artifact).resolve(artifact + "-" + version(artifact) + end);
  }

  private void fault(String artifact, String fault) {
    faults.add(artifact + ": " + fault);
  }

  private static List<String> texts(Document document, String path) throws Exception {
    NodeList nodes =
        (NodeList)
            XPathFactory.newInstance().newXPath().evaluate(path, document, XPathConstants.NODESET);
    return IntStream.range(0, nodes.getLength())
        .mapToObj(i -> nodes.item(i).getTextContent().strip())
        .toList();
  }
}
