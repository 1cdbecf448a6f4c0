// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static io.holdfast.test.Signatures.isVisible;
import static java.lang.reflect.Modifier.isAbstract;
import static java.lang.reflect.Modifier.isFinal;
import static java.lang.reflect.Modifier.isProtected;
import static java.lang.reflect.Modifier.isStatic;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The public signatures of a module, as the lines of a {@link Released} baseline. A change that can
 * break a program removes a line. Therefore a single line has all cases of a sealed type, all
 * constants of an enum, all components of a record, or all methods that a subtype must implement.
 * After a compatible change, the former line still counts as offered.
 *
 * <p>The lines have no annotations and no values of constants.
 */
public final class PublicApi {
  private static final String MUST_IMPLEMENT = " can be extended; must implement: ";
  private static final String SEPARATOR = "; ";
  private static final Pattern METHOD =
      Pattern.compile(
          "(?<type>\\S+) # (?:[a-z]+ )*(?<signature>(?!new\\b)(?<name>\\w+)[<(][^)]*\\)).*");
  private static final Set<String> OF_EVERY_OBJECT =
      Set.of("equals(Object)", "hashCode()", "toString()");

  private final String root;
  private final List<String> excluded;
  private final Signatures signatures;
  private final Set<String> lines = new HashSet<>();

  /** Lines that hold as well, but need not be recorded. */
  private final Set<String> implied = new HashSet<>();

  /** The abstract methods of each type that can be extended. */
  private final Map<String, Set<String>> required = new HashMap<>();

  /**
   * @param root the package of all own classes
   * @param excluded the packages below it that are no API, with their subpackages
   */
  PublicApi(String root, String... excluded) {
    this.root = root;
    this.excluded = Stream.of(excluded).map(name -> root + "." + name + ".").toList();
    this.signatures = new Signatures(root);
  }

  /** The API of the module that has this class, whose tests run. */
  public static PublicApi ofModuleWith(Class<?> type)
      throws IOException, ClassNotFoundException, URISyntaxException {
    return new PublicApi(
            "io.holdfast", "internal", "console.internal", "embedded.child", "spring.metadata")
        .read(
            Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()),
            type.getClassLoader());
  }

  /** Adds the types in a folder of a class path. */
  PublicApi read(Path classes, ClassLoader loader) throws IOException, ClassNotFoundException {
    try (Stream<Path> files = Files.walk(classes.resolve(root.replace('.', '/')))) {
      for (Path file : files.filter(any -> any.toString().endsWith(".class")).toList()) {
        String path = classes.relativize(file).toString().replaceFirst("\\.class$", "");
        String name = path.replace(File.separatorChar, '.');
        if (excluded.stream().noneMatch(name::startsWith)) {
          load(name, loader).filter(this::isApi).ifPresent(this::describe);
        }
      }
    }
    return this;
  }

  /** Empty if the type needs a library that the tests lack. Its released lines are gone then. */
  private static Optional<Class<?>> load(String name, ClassLoader loader)
      throws ClassNotFoundException {
    try {
      return Optional.of(Class.forName(name, false, loader));
    } catch (NoClassDefFoundError e) {
      return Optional.empty();
    }
  }

  /** See {@link Released#check}. Also fails if a new method overloads a released one. */
  public void check(Released baseline) {
    Set<String> released = baseline.lines();
    Set<String> offered = new HashSet<>(lines);
    released.stream().filter(this::isImplied).forEach(offered::add);
    if (offered.containsAll(released)) {
      requireNewNames(released);
    }
    baseline.check(offered);
  }

  /** An overload can make a call ambiguous, or capture it when the program is compiled again. */
  private void requireNewNames(Set<String> released) {
    Set<String> names = new HashSet<>();
    Set<String> known = new HashSet<>(); // Of any type, because an override is no overload.
    for (Matcher method : methodsIn(released)) {
      names.add(method.group("type") + "#" + method.group("name"));
      known.add(method.group("signature"));
    }
    for (Matcher method : methodsIn(lines)) {
      if (names.contains(method.group("type") + "#" + method.group("name"))
          && !known.contains(method.group("signature"))) {
        throw new AssertionError(
            "This method overloads a released one. Give it a new name:\n" + method.group());
      }
    }
  }

  private static List<Matcher> methodsIn(Set<String> lines) {
    return lines.stream().map(METHOD::matcher).filter(Matcher::matches).toList();
  }

  private boolean isImplied(String line) {
    int at = line.indexOf(MUST_IMPLEMENT);
    if (at < 0) {
      return implied.contains(line);
    }
    Set<String> methods = required.get(line.substring(0, at));
    String implemented = line.substring(at + MUST_IMPLEMENT.length());
    return methods != null && Arrays.asList(implemented.split(SEPARATOR, -1)).containsAll(methods);
  }

  private boolean isOwn(Class<?> type) {
    return type.getName().startsWith(root + ".");
  }

  private boolean isApi(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return isVisible(type.getModifiers())
        && (outer == null || isApi(outer))
        && excluded.stream().noneMatch(type.getName()::startsWith);
  }

  private void describe(Class<?> type) {
    String name = signatures.of(type);
    String kind = signatures.kindOf(type);
    implied.add(name + " is protected " + kind);
    lines.add(name + (isProtected(type.getModifiers()) ? " is protected " : " is ") + kind);
    if (type.isRecord()) {
      Stream<String> components =
          Stream.of(type.getRecordComponents()).map(RecordComponent::getName);
      lines.add(name + " has components: " + all(components));
    } else if (type.isEnum()) {
      Stream<Field> constants = Stream.of(type.getFields()).filter(Field::isEnumConstant);
      lines.add(name + " has constants: " + all(constants.map(Field::getName).sorted()));
    } else if (type.isSealed()) {
      lines.add(name + " has cases: " + all(cases(type)));
    }
    Set<Class<?>> hierarchy = new LinkedHashSet<>();
    describeSupertypes(name, type, hierarchy);
    if (canBeExtended(type)) {
      Set<String> methods = abstractMethods(type, hierarchy);
      required.put(name, methods);
      lines.add(name + MUST_IMPLEMENT + all(methods.stream()));
    }
    describeMembers(name, type, hierarchy);
  }

  private static String all(Stream<String> items) {
    List<String> list = items.toList();
    return list.isEmpty() ? "none" : String.join(SEPARATOR, list);
  }

  /** A switch over an abstract type needs a default branch for cases that it cannot name. */
  private Stream<String> cases(Class<?> type) {
    return Stream.of(type.getPermittedSubclasses())
        .filter(subtype -> isApi(subtype) || isAbstract(type.getModifiers()))
        .map(subtype -> isApi(subtype) ? signatures.of(subtype) : "hidden ones")
        .distinct()
        .sorted();
  }

  /** Supertypes of other libraries' types vary with their versions, so they are only implied. */
  private void describeSupertypes(String name, Class<?> type, Set<Class<?>> hierarchy) {
    if (!hierarchy.add(type)) {
      return;
    }
    for (Type generic :
        Stream.concat(
                Stream.ofNullable(type.getGenericSuperclass()),
                Stream.of(type.getGenericInterfaces()))
            .toList()) {
      Class<?> raw =
          (Class<?>) (generic instanceof ParameterizedType with ? with.getRawType() : generic);
      boolean isObvious = raw == Object.class || raw == Record.class || raw == Enum.class;
      if (isApi(raw) && !isObvious) {
        (isOwn(type) ? lines : implied).add(name + " extends " + signatures.of(generic));
      }
      describeSupertypes(name, raw, hierarchy);
    }
  }

  private static boolean canBeExtended(Class<?> type) {
    return !isFinal(type.getModifiers())
        && !type.isSealed()
        && (type.isInterface()
            || Stream.of(type.getDeclaredConstructors())
                .map(Constructor::getModifiers)
                .anyMatch(Signatures::isVisible));
  }

  /** Of an annotation, the elements without a default. */
  private Set<String> abstractMethods(Class<?> type, Set<Class<?>> hierarchy) {
    Map<String, Boolean> isOpen = new HashMap<>();
    if (isAbstract(type.getModifiers())) {
      // Of the methods that are not public, the one in the nearest class counts.
      Stream.concat(
              Stream.of(type.getMethods()),
              hierarchy.stream().flatMap(one -> Stream.of(one.getDeclaredMethods())))
          .forEach(method ->
              isOpen.putIfAbsent(
                  signatures.erased(method),
                  isAbstract(method.getModifiers())
                      && method.getDefaultValue() == null
                      && (!type.isAnnotation() || method.getDeclaringClass() == type)));
    }
    Set<String> methods = new TreeSet<>(isOpen.keySet());
    methods.removeIf(
        method -> OF_EVERY_OBJECT.contains(method) || !isOpen.getOrDefault(method, false));
    return methods;
  }

  /** Inherited members are recorded only if no other public type has them. */
  private void describeMembers(String name, Class<?> type, Set<Class<?>> hierarchy) {
    Set<String> seen = new HashSet<>();
    for (Class<?> owner : hierarchy) {
      List<Member> members = new ArrayList<>(List.of(owner.getDeclaredFields()));
      members.addAll(List.of(owner.getDeclaredMethods()));
      if (owner == type) {
        members.addAll(List.of(type.getDeclaredConstructors()));
      }
      for (Member member : members) {
        if (isMemberOf(type, member) && seen.add(signatures.of(member))) {
          List<String> forms =
              Signatures.restrictions(member, canBeExtended(type)).stream()
                  .map(restriction -> name + " # " + restriction + signatures.of(member))
                  .toList();
          implied.addAll(forms);
          if (owner == type || (isOwn(owner) && !isApi(owner))) {
            lines.add(forms.get(0));
          }
        }
      }
    }
  }

  private boolean isMemberOf(Class<?> type, Member member) {
    if (member.isSynthetic() || !isVisible(member.getModifiers())) {
      return false;
    }
    if (member instanceof Method method) {
      Class<?> owner = method.getDeclaringClass();
      boolean isInheritable = !(owner.isInterface() && isStatic(method.getModifiers()));
      return (owner == type || isInheritable)
          && !OF_EVERY_OBJECT.contains(signatures.erased(method));
    }
    return true;
  }
}
