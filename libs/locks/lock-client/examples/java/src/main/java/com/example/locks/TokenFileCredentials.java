package com.example.locks;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Sends a service account token. It follows the file, because Kubernetes rotates the token. */
public final class TokenFileCredentials extends CallCredentials {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** A busy client reads the file this often. Short, because a rotation may be late. */
  private static final long CACHE_NANOS = Duration.ofMillis(250).toNanos();

  private record Reading(String token, long readAtNanos) {}

  private final Path file;
  private volatile Reading latest;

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
      headers.put(AUTHORIZATION, "Bearer " + getToken());
      applier.apply(headers);
    } catch (IOException e) {
      String description = "The token file " + file + " can't be read.";
      applier.fail(Status.UNAUTHENTICATED.withDescription(description).withCause(e));
    }
  }

  private String getToken() throws IOException {
    long nowNanos = System.nanoTime();
    Reading reading = latest;
    if (reading == null || nowNanos - reading.readAtNanos() >= CACHE_NANOS) {
      reading = new Reading(Files.readString(file).strip(), nowNanos);
      latest = reading;
    }
    return reading.token();
  }
}
