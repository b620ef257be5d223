package main

import (
	"context"
	"errors"

	"windlass.dev/tools/bench/peers/lockload"
	"windlass.dev/tools/bench/peers/lockv1"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A client that makes one call per operation. Each operation renews the session.
type unaryClient struct {
	locks   lockv1.LockServiceClient
	session uint64
	key     string
	// Token of the latest grant.
	token          uint64
	sequence       uint64
	sessionPerLock bool
}

func (client *unaryClient) openSession(ctx context.Context) error {
	request := &lockv1.OpenSessionRequest{TtlMs: uint32(lockload.SessionTTL.Milliseconds())}
	session, _, err := retry(ctx, client.locks.OpenSession, request)
	client.session, client.sequence = session.GetSessionId(), 0
	return err
}

func (client *unaryClient) Lock(ctx context.Context) error {
	if client.sessionPerLock || client.session == 0 {
		if err := client.openSession(ctx); err != nil {
			return err
		}
	}
	client.sequence++
	response, _, err := retry(ctx, client.locks.Acquire, &lockv1.AcquireRequest{
		SessionId: client.session, Sequence: client.sequence, Acquire: acquire(client.key),
	})
	if err != nil {
		return err
	}
	if response.Grant == nil || response.Grant.Token <= client.token {
		return errors.New("the acquire response has no new token")
	}
	client.token = response.Grant.Token
	return nil
}

func (client *unaryClient) Unlock(ctx context.Context) error {
	if client.sessionPerLock {
		return client.closeSession(ctx)
	}
	attempts := 0
	release := func(ctx context.Context, request *lockv1.ReleaseRequest, _ ...grpc.CallOption) (*lockv1.ReleaseResponse, error) {
		attempts++
		return client.locks.Release(ctx, request)
	}
	_, _, err := retry(ctx, release, &lockv1.ReleaseRequest{
		SessionId: client.session,
		Release:   &lockv1.Release{Key: client.key, Token: client.token},
	})
	// An earlier attempt has released the lock, but its response was lost.
	if attempts > 1 && status.Code(err) == codes.FailedPrecondition {
		return nil
	}
	return err
}

func (client *unaryClient) closeSession(ctx context.Context) error {
	_, _, err := retry(ctx, client.locks.CloseSession,
		&lockv1.CloseSessionRequest{SessionId: client.session})
	return err
}

// The client and the lock manager have the same timeout.
func acquire(key string) *lockv1.Acquire {
	return &lockv1.Acquire{Key: key, WaitMs: uint32(lockload.OperationTimeout.Milliseconds())}
}
