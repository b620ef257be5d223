"""Takes, checks and releases a lock with unary calls: python locks.py 127.0.0.1:9090.

README.md explains how to generate windlass.lock.v1.
"""

import os
import sys
import threading
import time
from pathlib import Path

import grpc
from windlass.lock.v1 import lock_pb2, lock_pb2_grpc

# A tenant may only use keys that start with its name.
KEY = (os.environ.get("LOCKS_TENANT") or "example") + "/from-python"
WAIT_SECONDS = 5
# Retry a call if the node doesn't respond within this time.
CALL_TIMEOUT_SECONDS = 2
# A new leader is elected within a second.
RETRY_PAUSE_SECONDS = 0.1
GIVE_UP_SECONDS = 30

# Quickly reconnects to a new leader. By default, gRPC waits for up to 2 minutes, and doesn't detect a connection
# that is silently lost.
CHANNEL_OPTIONS = [
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.min_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 500),
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 3_000),
]

RETRYABLE_CODES = (
    grpc.StatusCode.UNAVAILABLE,
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.CANCELLED,
)


def connect(address):
    ca_file = os.environ.get("LOCKS_CA_FILE")
    if not ca_file:
        return grpc.insecure_channel(address, CHANNEL_OPTIONS)
    credentials = grpc.ssl_channel_credentials(Path(ca_file).read_bytes())
    return grpc.secure_channel(address, credentials, CHANNEL_OPTIONS)


def read_metadata():
    """Reads the client's token for each call, because tokens are renewed."""
    path = os.environ.get("LOCKS_TOKEN_FILE")
    return [("authorization", "Bearer " + Path(path).read_text().strip())] if path else []


def retry(call, request, timeout=CALL_TIMEOUT_SECONDS):
    """Retries a call until it gets a response.

    If a response was lost, the operation may have been applied. A call with the same sequence then
    returns the original result.
    """
    give_up_at = time.monotonic() + GIVE_UP_SECONDS
    while True:
        try:
            return call(request, timeout=timeout, metadata=read_metadata())
        except grpc.RpcError as error:
            if error.code() not in RETRYABLE_CODES or time.monotonic() > give_up_at:
                raise
            time.sleep(RETRY_PAUSE_SECONDS)


class Session:
    """A session that is renewed in the background. `held()` is false before it can expire."""

    def __init__(self, locks, ttl_ms=10_000):
        self.locks = locks
        sent_at = time.monotonic()
        opened = retry(
            locks.OpenSession,
            lock_pb2.OpenSessionRequest(ttl_ms=ttl_ms, client_name="python example"),
        )
        self.id = opened.session_id
        # 1 % + 50 ms less than the TTL, for clock drift.
        self.safe_seconds = opened.ttl_ms / 1000 * 0.99 - 0.05
        self.deadline = sent_at + self.safe_seconds
        self.closed = threading.Event()
        self.renewal = threading.Thread(
            target=self._renew, args=(opened.ttl_ms / 3000,), daemon=True
        )
        self.renewal.start()

    def held(self):
        return time.monotonic() < self.deadline

    def close(self):
        self.closed.set()
        self.renewal.join()
        retry(self.locks.CloseSession, lock_pb2.CloseSessionRequest(session_id=self.id))

    def _renew(self, interval_seconds):
        pause_seconds = interval_seconds
        while not self.closed.wait(pause_seconds):
            sent_at = time.monotonic()
            try:
                request = lock_pb2.RenewSessionRequest(session_id=self.id)
                self.locks.RenewSession(
                    request, timeout=CALL_TIMEOUT_SECONDS, metadata=read_metadata()
                )
                # Counted from the time when the renewal was sent, not acknowledged.
                self.deadline = sent_at + self.safe_seconds
                pause_seconds = interval_seconds
            except grpc.RpcError as error:
                if error.code() == grpc.StatusCode.FAILED_PRECONDITION:
                    self.deadline = sent_at
                    return
                pause_seconds = RETRY_PAUSE_SECONDS


def main(address):
    with connect(address) as channel:
        locks = lock_pb2_grpc.LockServiceStub(channel)
        session = Session(locks)
        try:
            # The deadline is later than the end of the wait. Otherwise, the session could get the lock after the
            # call has failed.
            acquired = retry(
                locks.Acquire,
                lock_pb2.AcquireRequest(
                    session_id=session.id,
                    sequence=1,
                    acquire=lock_pb2.Acquire(key=KEY, wait_ms=WAIT_SECONDS * 1000),
                ),
                timeout=WAIT_SECONDS + CALL_TIMEOUT_SECONDS,
            )
            token = acquired.grant.token
            print("token", token)
            # Do your work here. Pass it the token, and stop when the lock may be lost.
            if not session.held():
                raise RuntimeError("the session may have expired")
            validity = retry(locks.Validate, lock_pb2.ValidateRequest(key=KEY, token=token))
            print("valid", str(validity.valid).lower())
            release = lock_pb2.Release(key=KEY, token=token)
            retry(
                locks.Release,
                lock_pb2.ReleaseRequest(session_id=session.id, sequence=2, release=release),
            )
            print("released")
        finally:
            session.close()


if __name__ == "__main__":
    main(sys.argv[1] if len(sys.argv) > 1 else "127.0.0.1:9090")
