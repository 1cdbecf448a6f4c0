// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;

/** Blocking GET requests within the Kubernetes cluster, so without a proxy. */
final class JsonRequests {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The server has answered with another status than 200. */
  static final class Refused extends IOException {
    private static final long serialVersionUID = 1L;

    final int status;

    Refused(int status) {
      super("status " + status);
      this.status = status;
    }
  }

  private JsonRequests() {}

  /** A request that is not sent yet. */
  static HttpURLConnection to(URI address) throws IOException {
    HttpURLConnection request = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
    request.setConnectTimeout(TIMEOUT_MILLIS);
    request.setReadTimeout(TIMEOUT_MILLIS);
    request.setInstanceFollowRedirects(false);
    request.setRequestProperty("Accept", "application/json");
    return request;
  }

  /** Sends a request. Any status but 200 is a failure. */
  static JsonNode send(HttpURLConnection request) throws IOException {
    try {
      if (request.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new Refused(request.getResponseCode());
      }
      return JSON.readTree(request.getInputStream());
    } finally {
      request.disconnect();
    }
  }
}
