// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Asks Kubernetes for the pods of this node's service, as the pod's service account. */
final class ApiServer {
  private final PodSettings settings;
  private final String podsAddress;
  private final SSLSocketFactory sockets;

  ApiServer(PodSettings settings) {
    this.settings = settings;
    try {
      podsAddress =
          "%s/api/v1/namespaces/%s/pods"
              .formatted(settings.apiServer(), read(settings, "namespace"));
      sockets = trusting(settings.serviceAccount().resolve("ca.crt"));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "holdfast.kubernetes.service-account = %s: cannot be read (%s); set the pod's automountServiceAccountToken to true"
              .formatted(settings.serviceAccount(), e),
          e);
    }
  }

  private static SSLSocketFactory trusting(Path authorities)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream file = Files.newInputStream(authorities)) {
      for (Certificate authority :
          CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        trusted.setCertificateEntry("authority-" + trusted.size(), authority);
      }
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  /** The label of the service's pods, such as {@code app=shop}. */
  String selector() throws IOException {
    if (!settings.labelValue().isEmpty()) {
      return settings.label() + "=" + settings.labelValue();
    }
    JsonNode value = get("/" + settings.name()).at("/metadata/labels").path(settings.label());
    if (value.isMissingNode()) {
      throw new IOException(
          "the pod %s has no label '%s'; add it, or set holdfast.kubernetes.label"
              .formatted(settings.name(), settings.label()));
    }
    return settings.label() + "=" + value.asText();
  }

  /**
   * The current pods, in {@link Pod#ORDER}. The request names no resource version, so the answer is
   * never stale.
   *
   * @throws IOException with the remedy in its message
   */
  List<Pod> pods(String selector) throws IOException {
    List<Pod> pods = new ArrayList<>();
    for (JsonNode item :
        get("?labelSelector=" + URLEncoder.encode(selector, UTF_8)).path("items")) {
      Pod.parse(item, settings.port()).ifPresent(pods::add);
    }
    pods.sort(Pod.ORDER);
    return pods;
  }

  private JsonNode get(String suffix) throws IOException {
    URI address = URI.create(podsAddress + suffix);
    try {
      HttpsURLConnection request = (HttpsURLConnection) JsonRequests.to(address);
      request.setSSLSocketFactory(sockets);
      // Kubernetes replaces the token before it expires.
      request.setRequestProperty("Authorization", "Bearer " + read(settings, "token"));
      return JsonRequests.send(request);
    } catch (IOException e) {
      throw new IOException(
          "GET %s has failed (%s). %s".formatted(address, e.getMessage(), remedyFor(e)), e);
    }
  }

  private static String remedyFor(IOException failure) {
    if (!(failure instanceof JsonRequests.Refused refused)) {
      return "The pod needs a network policy that lets it reach the API server";
    }
    return switch (refused.status) {
      case 401 ->
          "The API server does not accept the service account's token. Check that the account still exists, and restart the pod";
      case 403 -> "The pod needs a role that may get and list pods";
      case 404 -> "The pod needs its name in POD_NAME";
      default -> "The API server is busy or failing. The node keeps trying";
    };
  }

  private static String read(PodSettings settings, String file) throws IOException {
    return Files.readString(settings.serviceAccount().resolve(file)).strip();
  }
}
