// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * An error of the API in the form of <a href="https://www.rfc-editor.org/rfc/rfc9457">RFC 9457</a>,
 * with typed fields. The code that finds an error in a request throws it, and it becomes the
 * response.
 */
public final class Problem extends RuntimeException {
  private static final int MAX_VALUE_LENGTH = 1_000;

  private static final long serialVersionUID = 1L;
  private static final ContentType CONTENT_TYPE =
      ContentTypes.create(
          MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8));

  private final int status;
  private final transient ObjectNode fields;
  private final int retryAfterSeconds;

  private Problem(int status, ObjectNode fields, String detail, int retryAfterSeconds) {
    super(detail, null, false, false);
    this.status = status;
    this.fields = fields;
    this.retryAfterSeconds = retryAfterSeconds;
  }

  /**
   * A problem, with the outcome that its status stands for.
   *
   * @param type the kind of problem, in a few words with hyphens
   * @param detail what was wrong, with which value, and what to do
   */
  public static Problem of(int status, String type, String detail) {
    ObjectNode fields = ApiJson.MAPPER.createObjectNode();
    fields.put("type", "urn:holdfast:problem:" + type);
    fields.put("title", StatusCodes.get(status).reason());
    fields.put("status", status);
    fields.put("detail", encodable(detail));
    fields.put("outcome", outcome(status));
    return new Problem(status, fields, detail, 0);
  }

  private static String outcome(int status) {
    return switch (status) {
      case 409, 412 -> "conflict";
      case 429, 503 -> "unavailable";
      default -> status < 500 ? "rejected" : "unknown";
    };
  }

  /** A problem of the request itself. Nothing is stored, and a retry would fail again. */
  public static Problem rejected(int status, String type, String detail) {
    return of(status, type, detail).with("outcome", "rejected");
  }

  public static Problem badRequest(String detail) {
    return rejected(400, "bad-request", detail);
  }

  public static Problem notFound(String detail) {
    return of(404, "not-found", detail);
  }

  /**
   * This problem with one more field. The field {@code value} repeats what was refused. That may be
   * a whole body, so it is shortened: answers that clients do not read stay in memory.
   */
  public Problem with(String name, Object value) {
    JsonNode json =
        ApiJson.MAPPER.valueToTree(value instanceof String text ? encodable(text) : value);
    String text = json.isTextual() ? json.textValue() : json.toString();
    ObjectNode more = fields.deepCopy();
    more.set(
        name,
        name.equals("value") && text.length() > MAX_VALUE_LENGTH
            ? TextNode.valueOf(encodable(text.substring(0, MAX_VALUE_LENGTH)) + "…")
            : json);
    return new Problem(status, more, String.valueOf(getMessage()), retryAfterSeconds);
  }

  /** This problem with a hint that a retry may succeed after some seconds. */
  public Problem retryAfter(int seconds) {
    return new Problem(status, fields, String.valueOf(getMessage()), seconds);
  }

  public int status() {
    return status;
  }

  /** The problem as a part of another answer. */
  ObjectNode json() {
    return fields.deepCopy();
  }

  static boolean isProblem(HttpResponse response) {
    return response.entity().getContentType().equals(CONTENT_TYPE);
  }

  public HttpResponse response() {
    HttpResponse response =
        HttpResponse.create()
            .withStatus(status)
            .withEntity(HttpEntities.create(CONTENT_TYPE, ApiJson.write(fields)));
    if (status == 401) {
      response = response.addHeader(RawHeader.create("WWW-Authenticate", "Bearer"));
    }
    return retryAfterSeconds == 0
        ? response
        : response.addHeader(RawHeader.create("Retry-After", Integer.toString(retryAfterSeconds)));
  }

  /** Replaces lone halves of surrogate pairs, which cannot be sent, with question marks. */
  public static String encodable(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }
}
