// Takes, checks and releases a lock from Go, with unary calls: locks 127.0.0.1:9090.
// The locking code is in lock.go and connection.go. The package lockv1 is generated from lock.proto.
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
