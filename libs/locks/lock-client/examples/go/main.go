// Takes, checks and releases a lock from Go, with unary calls: locks 127.0.0.1:9090.
// The package lockv1 is generated from lock.proto.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"example.com/windlass/locks/gen/lockv1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"
)

// A tenant may only use keys that start with its name.
var key = cmp.Or(os.Getenv("LOCKS_TENANT"), "example") + "/from-go"

const (
	wait = 5 * time.Second
	// Retry a call if the node doesn't respond within this time.
	callTimeout = 2 * time.Second
	// A new leader is elected within a second.
	retryPause = 100 * time.Millisecond
)

func main() {
	address := "127.0.0.1:9090"
	if len(os.Args) > 1 {
		address = os.Args[1]
	}
	if err := run(address); err != nil {
		log.Fatal(err)
	}
}

func run(address string) error {
	connection, err := connect(address)
	if err != nil {
		return err
	}
	defer connection.Close()
	locks := lockv1.NewLockServiceClient(connection)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	sentAt := time.Now()
	session, err := retry(ctx, callTimeout, locks.OpenSession,
		&lockv1.OpenSessionRequest{TtlMs: 10_000, ClientName: "go example"})
	if err != nil {
		return err
	}
	// Closing the session releases its locks, even after an error below.
	defer retry(ctx, callTimeout, locks.CloseSession,
		&lockv1.CloseSessionRequest{SessionId: session.SessionId})
	held, stop := keepAlive(ctx, locks, session, sentAt)
	defer stop()

	// The deadline is later than the end of the wait. Otherwise, the session could get the lock after the call has failed.
	acquired, err := retry(held, wait+callTimeout, locks.Acquire, &lockv1.AcquireRequest{
		SessionId: session.SessionId,
		Sequence:  1,
		Acquire:   &lockv1.Acquire{Key: key, WaitMs: uint32(wait.Milliseconds())},
	})
	if err != nil {
		return err
	}
	token := acquired.Grant.Token
	fmt.Println("token", token)

	// Do your work here. Pass it the token, and the context held, which ends when the lock may be lost.
	validity, err := retry(held, callTimeout, locks.Validate,
		&lockv1.ValidateRequest{Key: key, Token: token})
	if err != nil {
		return err
	}
	fmt.Println("valid", validity.Valid)

	if _, err = retry(held, callTimeout, locks.Release, &lockv1.ReleaseRequest{
		SessionId: session.SessionId,
		Sequence:  2,
		Release:   &lockv1.Release{Key: key, Token: token},
	}); err != nil {
		return err
	}
	fmt.Println("released")
	return nil
}

// connect opens a connection that quickly reconnects to a new leader. By default, gRPC waits for up to
// 2 minutes, and doesn't detect a connection that is silently lost.
func connect(address string) (*grpc.ClientConn, error) {
	transport := insecure.NewCredentials()
	if caFile := os.Getenv("LOCKS_CA_FILE"); caFile != "" {
		var err error
		if transport, err = credentials.NewClientTLSFromFile(caFile, ""); err != nil {
			return nil, fmt.Errorf("LOCKS_CA_FILE: %w", err)
		}
	}
	return grpc.NewClient(address,
		grpc.WithTransportCredentials(transport),
		grpc.WithPerRPCCredentials(tokenFile(os.Getenv("LOCKS_TOKEN_FILE"))),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{
				BaseDelay:  50 * time.Millisecond,
				Multiplier: 1.6,
				Jitter:     0.2,
				MaxDelay:   500 * time.Millisecond,
			},
			MinConnectTimeout: callTimeout,
		}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time:    10 * time.Second,
			Timeout: 3 * time.Second,
		}))
}

// tokenFile is the path of the client's token, or empty. It is read for each call, because tokens are renewed.
type tokenFile string

func (path tokenFile) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	if path == "" {
		return nil, nil
	}
	token, err := os.ReadFile(string(path))
	if err != nil {
		return nil, fmt.Errorf("LOCKS_TOKEN_FILE: %w", err)
	}
	return map[string]string{"authorization": "Bearer " + strings.TrimSpace(string(token))}, nil
}

// RequireTransportSecurity is false, because a service mesh may encrypt the connection instead.
func (tokenFile) RequireTransportSecurity() bool { return false }

// retry repeats a call until it gets a response. If a response was lost, the operation may have been applied.
// A call with the same sequence then returns the original result.
func retry[Request, Response any](
	ctx context.Context,
	timeout time.Duration,
	call func(context.Context, Request, ...grpc.CallOption) (Response, error),
	request Request,
) (Response, error) {
	for {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		response, err := call(attempt, request)
		cancel()
		switch status.Code(err) {
		case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled:
		default:
			return response, err
		}
		select {
		case <-ctx.Done():
			return response, errors.Join(context.Cause(ctx), err)
		case <-time.After(retryPause):
		}
	}
}

// keepAlive renews the session. It returns a context that ends before the session can expire. The
// deadline is the TTL, counted from the time when the last successful renewal was sent, minus 1 % and
// 50 ms, for clock drift.
func keepAlive(
	parent context.Context,
	locks lockv1.LockServiceClient,
	session *lockv1.OpenSessionResponse,
	sentAt time.Time,
) (context.Context, func()) {
	held, cancel := context.WithCancelCause(parent)
	ttl := time.Duration(session.TtlMs) * time.Millisecond
	safe := ttl - ttl/100 - 50*time.Millisecond
	expiry := time.AfterFunc(time.Until(sentAt.Add(safe)), func() {
		cancel(errors.New("the session may have expired"))
	})
	go func() {
		request := &lockv1.RenewSessionRequest{SessionId: session.SessionId}
		pause := ttl / 3
		for {
			select {
			case <-held.Done():
				return
			case <-time.After(pause):
			}
			sentAt := time.Now()
			attempt, stop := context.WithTimeout(held, callTimeout)
			_, err := locks.RenewSession(attempt, request)
			stop()
			switch status.Code(err) {
			case codes.OK:
				expiry.Reset(time.Until(sentAt.Add(safe)))
				pause = ttl / 3
			case codes.FailedPrecondition:
				cancel(err)
			default:
				pause = retryPause
			}
		}
	}()
	return held, func() { expiry.Stop(); cancel(context.Canceled) }
}
