package com.example.locks;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/** Sends a service account token. It is read for each call, because Kubernetes rotates it. */
public final class TokenFileCredentials extends CallCredentials {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final Path file;

  public TokenFileCredentials(Path file) {
    this.file = file;
  }

  @Override
  public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
    executor.execute(() -> applyToken(applier));
  }

  private void applyToken(MetadataApplier applier) {
    try {
      var headers = new Metadata();
      headers.put(AUTHORIZATION, "Bearer " + Files.readString(file).strip());
      applier.apply(headers);
    } catch (IOException e) {
      String description = "The token file " + file + " can't be read.";
      applier.fail(Status.UNAUTHENTICATED.withDescription(description).withCause(e));
    }
  }
}
