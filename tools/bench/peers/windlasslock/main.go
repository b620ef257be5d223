// Command windlasslock takes and releases locks of the lock manager as fast as possible. It uses
// generated code instead of our client library, with one unary call per operation. Package
// lockload defines the load and the output.
//
// During the build, tools/bench/src/parts/peers.ts generates package lockv1 from
// proto/windlass/lock/v1.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"sync"
	"time"

	"windlass.dev/tools/bench/peers/lockload"
	"windlass.dev/tools/bench/peers/lockv1"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// An election takes 150 to 300 ms.
const leaderPollInterval = 50 * time.Millisecond

var token = flag.String("token", "", "bearer token, for nodes with client authentication")

// Sends the token with each call.
type bearer map[string]string

func (headers bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return headers, nil
}

func (bearer) RequireTransportSecurity() bool { return false }

func main() {
	lockload.Main(open)
}

func open(settings lockload.Settings) (*lockload.Opened, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lockload.OperationTimeout)
	defer cancel()
	leader, err := findLeader(ctx, settings.Endpoints[0])
	if err != nil {
		return nil, err
	}
	connections := make([]*grpc.ClientConn, settings.Connections)
	for index := range connections {
		if connections[index], err = connect(leader); err != nil {
			return nil, err
		}
	}
	clients := make([]lockload.Client, settings.Clients)
	sessions := make([]*unaryClient, settings.Clients)
	for index := range clients {
		locks := lockv1.NewLockServiceClient(connections[index%len(connections)])
		session := &unaryClient{locks: locks, key: settings.Key(index), sessionPerLock: settings.SessionPerLock}
		clients[index], sessions[index] = session, session
	}
	shut := func() error { return closeAll(sessions, connections) }
	return &lockload.Opened{Clients: clients, Close: shut}, nil
}

func connect(address string) (*grpc.ClientConn, error) {
	options := []grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}
	if *token != "" {
		options = append(options, grpc.WithPerRPCCredentials(bearer{"authorization": "Bearer " + *token}))
	}
	return grpc.NewClient(address, options...)
}

// Each node knows the leader, except during an election. Clients connect to the leader, so that no
// call must be forwarded.
func findLeader(ctx context.Context, address string) (string, error) {
	connection, err := connect(address)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	cluster := lockv1.NewClusterServiceClient(connection)
	for {
		response, err := cluster.Status(ctx, &lockv1.StatusRequest{})
		if err != nil {
			return "", fmt.Errorf("find the leader: %w", err)
		}
		if response.LeaderAddress != "" {
			return response.LeaderAddress, nil
		}
		time.Sleep(leaderPollInterval)
	}
}

func closeAll(sessions []*unaryClient, connections []*grpc.ClientConn) error {
	ctx, cancel := context.WithTimeout(context.Background(), lockload.OperationTimeout)
	defer cancel()
	failures := make([]error, len(sessions))
	var group sync.WaitGroup
	for index, session := range sessions {
		group.Go(func() { failures[index] = session.closeSession(ctx) })
	}
	group.Wait()
	for _, connection := range connections {
		failures = append(failures, connection.Close())
	}
	return errors.Join(failures...)
}
