// Takes, checks and releases a lock from Go, with unary calls: locks 127.0.0.1:9090.
// The locking code is in lock.go. The package lockv1 is generated from lock.proto.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"example.com/windlass/locks/gen/lockv1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

// A tenant may only use keys that start with its name.
var key = cmp.Or(os.Getenv("LOCKS_TENANT"), "example") + "/from-go"

func main() {
	// LOCKS_ADDRESS can be a list. Each node accepts all calls.
	address, _, _ := strings.Cut(cmp.Or(os.Getenv("LOCKS_ADDRESS"), "127.0.0.1:9090"), ",")
	if len(os.Args) > 1 {
		address = os.Args[1]
	}
	if err := run(address); err != nil {
		log.Fatal(err)
	}
	fmt.Println("released")
}

func run(address string) error {
	connection, err := connect(address)
	if err != nil {
		return err
	}
	defer connection.Close()
	locks := lockv1.NewLockServiceClient(connection)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	return withLock(ctx, locks, key, func(held context.Context, token uint64) error {
		// Do your work here. Send the token with every write, and stop when held ends.
		fmt.Println("token", token)
		validity, _, err := retry(held, locks.Validate, &lockv1.ValidateRequest{Key: key, Token: token})
		fmt.Println("valid", validity.GetValid())
		return err
	})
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
