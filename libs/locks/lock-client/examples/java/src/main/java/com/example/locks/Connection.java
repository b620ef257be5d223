package com.example.locks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.channels.ClosedChannelException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import windlass.lock.v1.LockServiceGrpc;
import windlass.lock.v1.LockServiceGrpc.LockServiceBlockingStub;

/** Sends unary calls, and retries them unchanged until their outcome is known. Thread-safe. */
final class Connection {
  /** Leaves time for several attempts before a session expires. */
  private static final long ATTEMPT_TIMEOUT_MS = 2_000;

  private static final long RETRY_DELAY_MS = 100;

  /** A response, and the {@link System#nanoTime} at which its attempt was sent. */
  record Reply<T>(T response, long sentAtNanos) {}

  private final ManagedChannel channel;
  private Deadline nextReconnect = Deadline.after(0, MILLISECONDS);

  Connection(ManagedChannel channel) {
    this.channel = channel;
  }

  /** For a call that should return at once. If it keeps failing, the node may be dead. */
  <T> Reply<T> call(Function<LockServiceBlockingStub, T> method, BooleanSupplier mayRetry)
      throws InterruptedException {
    Deadline expectedBy = Deadline.after(ATTEMPT_TIMEOUT_MS, MILLISECONDS);
    return retry(method, mayRetry, expectedBy::isExpired);
  }

  /** For a call that waits in a queue. Its attempts also time out on a healthy node. */
  <T> Reply<T> callAndWait(Function<LockServiceBlockingStub, T> method, BooleanSupplier mayRetry)
      throws InterruptedException {
    return retry(method, mayRetry, () -> false);
  }

  private <T> Reply<T> retry(
      Function<LockServiceBlockingStub, T> method,
      BooleanSupplier mayRetry,
      BooleanSupplier isOverdue)
      throws InterruptedException {
    LockServiceBlockingStub stub = LockServiceGrpc.newBlockingStub(channel);
    while (true) {
      long sentAtNanos = System.nanoTime();
      try {
        T response = method.apply(stub.withDeadlineAfter(ATTEMPT_TIMEOUT_MS, MILLISECONDS));
        return new Reply<>(response, sentAtNanos);
      } catch (StatusRuntimeException e) {
        // A blocking stub reports an interrupt as CANCELLED.
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (!isRetryable(e.getStatus()) || !mayRetry.getAsBoolean()) {
          throw e;
        }
      }
      // The backoff grows to 2 minutes, which outlasts a session, and grpc-java can't limit it.
      channel.resetConnectBackoff();
      Thread.sleep(RETRY_DELAY_MS);
      if (isOverdue.getAsBoolean()) {
        reconnect();
      }
    }
  }

  private boolean isRetryable(Status status) {
    Status.Code code = status.getCode();
    boolean isTransient = code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED;
    // grpc-java can report a broken connection as UNKNOWN instead of UNAVAILABLE.
    boolean isDisconnected = status.getCause() instanceof ClosedChannelException;
    return (isTransient || isDisconnected) && !channel.isShutdown();
  }

  /** Moves new calls to a new connection, unless the last one still needs time to connect. */
  private synchronized void reconnect() {
    if (nextReconnect.isExpired()) {
      nextReconnect = Deadline.after(ATTEMPT_TIMEOUT_MS, MILLISECONDS);
      channel.enterIdle();
    }
  }

  void close() {
    channel.shutdown();
  }
}
