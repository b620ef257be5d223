package com.example.locks;

/** Another client may hold the lock now. It is unchecked, so Spring rolls a transaction back. */
public final class LockLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  LockLostException(String key) {
    super("The lock " + key + " may be lost. Stop working, and acquire it again.");
  }
}
