// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.console.internal.common.Json;
import io.holdfast.test.Patience;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;

/** A client of the HTTP API, with the answers that it relies on. Its JSON has single quotes. */
record ReleasedClient(String node) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  void appendsAndReads() throws Exception {
    String stream = "/streams/Invoice%7C1";
    String event = "{'id':'1','type':'Issued','data':{'sum':1234.5},'tags':['I']}";
    expect(post(stream, event, "If-None-Match", "*"), 201, "{'currentVersion':1}");
    expect(post(stream, event, "If-None-Match", "*"), 200, "{'repeated':true}");
    expect(
        post(stream, "[{'type':'A'},{'type':'B'}]", "IF-MATCH", "\"1\""),
        201,
        "{'currentVersion':3}");
    expect(
        post(stream, "{'type':'A'}", "If-Match", "\"1\""),
        412,
        "{'outcome':'conflict','expectedVersion':1,'actualVersion':3}");
    expect(post(stream, "{"), 400, "{'outcome':'rejected'}");
    HttpResponse<String> page = get(stream + "?limit=1");
    expect(
        page,
        200,
        "{'currentVersion':3,'continueFrom':2,'events/0/data':{'sum':1234.5},'events/0/tags':['I']}");
    assertThat(page.headers().firstValue("ETag")).hasValue("\"3\"");
    expect(get(stream + "/version"), 200, "{'version':3}");
    expect(post(stream + "/close", "{}"), 200, "{'closed':true}");
    expect(post(stream, "{'type':'A'}"), 409, "{'outcome':'rejected'}");
  }

  void listsStreamsInPages() throws Exception {
    expect(
        post(
            "/streams",
            "{'streams':[{'streamId':'listed-1','events':{'type':'A'}},{'streamId':'listed-2','events':{'type':'A'}}]}"),
        201,
        "{}");
    String list = "/streams?prefix=listed-&limit=1";
    JsonNode page = expect(get(list), 200, "{}");
    List<String> ids = new ArrayList<>(page.findValuesAsText("streamId"));
    while (page.hasNonNull("next")) {
      page =
          expect(
              get(list + "&after=" + URLEncoder.encode(page.get("next").asText(), UTF_8)),
              200,
              "{}");
      ids.addAll(page.findValuesAsText("streamId"));
    }
    assertThat(ids).containsExactlyInAnyOrder("listed-1", "listed-2");
  }

  void importsAnEmptyLog() throws Exception {
    expect(importLog(get("/export?prefix=none").body()), 200, "{'done':true,'read':0,'failed':0}");
    expect(importLog(" \n\n"), 200, "{'done':true,'read':0,'failed':0}");
  }

  void importsALogWithADuplicate() throws Exception {
    String rest = line("a", 2) + line("b", 1);
    expect(
        importLog(line("a", 1) + line("a", 1) + rest),
        200,
        "{'appended':2,'failed':1,'skipped':1}");
    expect(importLog(line("a", 1) + rest), 200, "{'appended':1,'repeated':2,'failed':0}");
    expect(
        importLog(get("/export?prefix=imported-").body()),
        200,
        "{'appended':0,'repeated':3,'failed':0}");
  }

  private static String line(String stream, int id) {
    return "{'specversion':'1.0','source':'s','type':'T','subject':'imported-%s','id':'%s','time':'2024-03-01T10:00:00Z'}\n"
        .formatted(stream, id);
  }

  private HttpResponse<String> importLog(String log) throws Exception {
    return post("/import", log, "Content-Type", "application/x-ndjson");
  }

  private HttpResponse<String> get(String path) throws Exception {
    return HTTP.send(request(path).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String path, String body) throws Exception {
    return post(path, body, "Accept", "*/*");
  }

  private HttpResponse<String> post(String path, String body, String header, String value)
      throws Exception {
    return HTTP.send(
        request(path)
            .header("Content-Type", "application/json")
            .setHeader(header, value)
            .POST(BodyPublishers.ofString(body.replace('\'', '"')))
            .build(),
        BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(node + "/api" + path)).timeout(Patience.LIMIT);
  }

  /** Checks the values at some paths of the answer's last line, and returns that line. */
  private static JsonNode expect(HttpResponse<String> answer, int status, String values)
      throws Exception {
    String body = answer.body().strip();
    assertThat(answer.statusCode()).as("%s: %s", answer, body).isEqualTo(status);
    JsonNode json = Json.MAPPER.readTree(body.substring(body.lastIndexOf('\n') + 1));
    for (var value : Json.MAPPER.readTree(values.replace('\'', '"')).properties()) {
      assertThat(json.at("/" + value.getKey()))
          .as("%s in %s", value.getKey(), body)
          .isEqualTo(value.getValue());
    }
    return json;
  }
}
