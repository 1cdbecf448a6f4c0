// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.console.internal.common.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Serves the files of the page. Pekko's directives cannot read them from a jar within a jar. */
public final class PageFiles extends Responder {
  /** The page may only run scripts that this node serves as files. */
  private static final List<HttpHeader> PAGE_HEADERS =
      List.of(
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                  + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                  + " frame-ancestors 'none'"),
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("Referrer-Policy", "no-referrer"));

  private static final Pattern FILE = Pattern.compile("[a-z/-]+\\.(html|css|js|svg)");

  private final List<String> folders = new ArrayList<>();
  private final Map<String, ByteString> files = new ConcurrentHashMap<>();

  /**
   * @param features tell the page which views and buttons to offer
   * @param overlays folders of the class path whose files add to the page, or replace its own
   */
  public PageFiles(Map<String, Boolean> features, String... overlays) {
    folders.addAll(List.of(overlays));
    folders.add("/io/holdfast/console/page");
    files.put(
        "/js/features.js",
        ByteString.fromString("export const features = %s;\n".formatted(Json.toTree(features))));
  }

  public Route route() {
    return get(() -> extractUnmatchedPath(path -> file(path.equals("/") ? "/index.html" : path)));
  }

  private Route file(String path) {
    ByteString bytes =
        FILE.matcher(path).matches() && !path.contains("//")
            ? files.computeIfAbsent(path, this::read)
            : null;
    return bytes == null
        ? reject()
        : withRangeSupport(() ->
            complete(
                HttpResponse.create()
                    .addHeaders(PAGE_HEADERS)
                    .withEntity(defaultContentTypeResolver().resolve(path), bytes)));
  }

  private @Nullable ByteString read(String path) {
    for (String folder : folders) {
      try (InputStream file = PageFiles.class.getResourceAsStream(folder + path)) {
        if (file != null) {
          return ByteString.fromArrayUnsafe(file.readAllBytes());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return null;
  }
}
