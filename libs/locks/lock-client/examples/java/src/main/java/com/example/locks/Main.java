package com.example.locks;

import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Takes, checks and releases a lock. Its argument is the address of a node. */
public final class Main {
  /** Shorter than the 30 seconds after which Kubernetes kills a pod by default. */
  private static final long SHUTDOWN_TIMEOUT_MS = 20_000;

  private Main() {}

  public static void main(String[] args) throws IOException, TimeoutException {
    // LOCKS_ADDRESS can be a list. Each node accepts all calls.
    String defaultAddress = readEnv("LOCKS_ADDRESS").orElse("127.0.0.1:9090").split(",")[0];
    String address = args.length > 0 ? args[0] : defaultAddress;
    // A tenant may only use keys that start with its name.
    String key = readEnv("LOCKS_TENANT").orElse("example") + "/from-java";
    int workSeconds = readEnv("WORK_SECONDS").map(Integer::parseInt).orElse(0);

    Thread worker = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(worker)));

    try (var locks = new LockClient(address, readCredentials(), "java-example")) {
      try (HeldLock lock = locks.acquire(key, Duration.ofMinutes(1))) {
        System.out.println("token " + lock.token());
        for (int second = 0; second < workSeconds; second++) {
          lock.throwIfLost();
          // Do a step of your work here, and send lock.token() with every write.
          Thread.sleep(1_000);
        }
        lock.throwIfLost();
        System.out.println("valid " + locks.validate(key, lock.token()));
      }
      System.out.println("released");
    } catch (InterruptedException _) {
      System.err.println("cancelled");
    }
  }

  /** After SIGTERM or Ctrl-C, the JVM only waits for its hooks. Let the worker release the lock. */
  private static void stop(Thread worker) {
    worker.interrupt();
    try {
      worker.join(SHUTDOWN_TIMEOUT_MS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static ChannelCredentials readCredentials() throws IOException {
    ChannelCredentials transport = InsecureChannelCredentials.create();
    Optional<File> caFile = readEnv("LOCKS_CA_FILE").map(File::new);
    if (caFile.isPresent()) {
      transport = TlsChannelCredentials.newBuilder().trustManager(caFile.get()).build();
    }
    Optional<Path> tokenFile = readEnv("LOCKS_TOKEN_FILE").map(Path::of);
    if (tokenFile.isEmpty()) {
      return transport;
    }
    return CompositeChannelCredentials.create(transport, new TokenFileCredentials(tokenFile.get()));
  }

  private static Optional<String> readEnv(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
  }
}
