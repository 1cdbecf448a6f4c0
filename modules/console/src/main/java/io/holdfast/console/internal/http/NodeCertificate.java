// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of a node and its key. Each new connection uses the files as they are then. If
 * they cannot be used, the connection gets the certificate from before. Thread-safe.
 */
final class NodeCertificate {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCertificate.class);
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END PRIVATE KEY-----");

  private final Path certificateFile;
  private final Path keyFile;
  private List<FileTime> changedAt;
  private SSLContext context;

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if they cannot be used
   */
  NodeCertificate(HttpSettings settings) {
    if (settings.certificateFile().isEmpty() || settings.keyFile().isEmpty()) {
      throw new IllegalArgumentException(
          settings.section()
              + ".certificate-file and key-file: only one of them is set; TLS needs both");
    }
    this.certificateFile = Path.of(settings.certificateFile());
    this.keyFile = Path.of(settings.keyFile());
    this.changedAt = changedAt();
    try {
      this.context = read();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(problem(e), e);
    }
  }

  /** For the connections of clients to this node. */
  HttpsConnectionContext forClients() {
    return ConnectionContext.httpsServer(() -> {
      SSLEngine engine = context().createSSLEngine();
      engine.setUseClientMode(false);
      return engine;
    });
  }

  /** For the connections of this node to other nodes. */
  HttpsConnectionContext forNodes() {
    return ConnectionContext.httpsClient((host, port) -> {
      SSLEngine engine = context().createSSLEngine(host, port);
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      engine.setSSLParameters(parameters);
      return engine;
    });
  }

  private synchronized SSLContext context() {
    List<FileTime> now = changedAt();
    if (!now.equals(changedAt)) {
      changedAt = now;
      try {
        context = read();
        LOG.info("New connections use the certificate that is now in {}", certificateFile);
      } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
        LOG.error("New connections use the certificate from before, because {}", problem(e));
      }
    }
    return context;
  }

  private List<FileTime> changedAt() {
    return List.of(changedAt(certificateFile), changedAt(keyFile));
  }

  private static FileTime changedAt(Path file) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException e) {
      // Reading the file explains what is wrong.
      return FileTime.fromMillis(0);
    }
  }

  private String problem(Exception failure) {
    return "the certificate in %s with the key in %s cannot be used: %s"
        .formatted(certificateFile, keyFile, failure);
  }

  private SSLContext read() throws IOException, GeneralSecurityException {
    X509Certificate[] chain = readChain();
    PrivateKey key = readKey(chain[0].getPublicKey());
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("node", key, new char[0], chain);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    KeyManager[] managers = keys.getKeyManagers();
    SSLContext created = SSLContext.getInstance("TLS");
    created.init(managers, new TrustManager[] {NodeTrust.of(chain[0])}, null);
    return created;
  }

  private X509Certificate[] readChain() throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(certificateFile)) {
      X509Certificate[] chain =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(in)
              .toArray(new X509Certificate[0]);
      if (chain.length == 0) {
        throw new CertificateException("the file has no certificate");
      }
      return chain;
    }
  }

  private PrivateKey readKey(PublicKey publicKey) throws IOException, GeneralSecurityException {
    Matcher pem = KEY.matcher(Files.readString(keyFile, US_ASCII));
    if (!pem.find()) {
      throw new InvalidKeyException(
          "the file has no 'BEGIN PRIVATE KEY'; convert it with openssl pkcs8 -topk8 -nocrypt");
    }
    PrivateKey key =
        KeyFactory.getInstance(publicKey.getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1))));
    if (!belongTogether(key, publicKey)) {
      throw new InvalidKeyException("the key does not belong to the certificate");
    }
    return key;
  }

  private static boolean belongTogether(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    return signature.verify(signed);
  }
}
