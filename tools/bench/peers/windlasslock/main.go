// Command windlasslock takes and releases locks of the lock manager as fast as possible. It uses
// generated code instead of our client library, with one unary call per operation. Package
// lockload defines the load and the output.
//
// During the build, tools/bench/src/parts/peers.ts generates package lockv1 from
// proto/windlass/lock/v1. It also adds connection.go from the Go example, with connect and retry.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"windlass.dev/tools/bench/peers/lockload"
	"windlass.dev/tools/bench/peers/lockv1"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// An election takes 150 to 300 ms.
const leaderPollInterval = 50 * time.Millisecond

var (
	route = flag.String("route", "service", "service: each new connection reaches a random node; fixed: each client only ever reaches one node; leader: the leader")
	stock = flag.Bool("stock", false, "use gRPC's defaults instead of the options of the Go example")
)

func main() {
	lockload.Main(open)
}

func open(settings lockload.Settings) (*lockload.Opened, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lockload.OperationTimeout)
	defer cancel()
	connections := make([]*grpc.ClientConn, settings.Connections)
	for index := range connections {
		nodes, err := findReachable(ctx, settings.Endpoints, index)
		if err != nil {
			return nil, err
		}
		if connections[index], err = connectToService(nodes); err != nil {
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

// Like kube-proxy, it picks a random node for each connection, and adds no hop. It also picks dead
// nodes, as a Service does until Kubernetes has noticed the failure.
func connectToService(nodes []string) (*grpc.ClientConn, error) {
	const service = "passthrough:///lockmgr:9090"
	dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", nodes[rand.N(len(nodes))])
	})
	if *stock {
		return grpc.NewClient(service, dialer, grpc.WithTransportCredentials(insecure.NewCredentials()))
	}
	return connect(service, dialer)
}

// Returns the nodes that the connection with this index can reach.
func findReachable(ctx context.Context, nodes []string, index int) ([]string, error) {
	switch *route {
	case "service":
		return nodes, nil
	case "fixed":
		return []string{nodes[index%len(nodes)]}, nil
	case "leader":
		leader, err := findLeader(ctx, nodes[0])
		return []string{leader}, err
	default:
		return nil, fmt.Errorf("-route must be service, fixed or leader, not %q", *route)
	}
}

// Each node knows the leader, except during an election.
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
