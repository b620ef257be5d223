// Command etcdlock takes and releases etcd's own locks as fast as possible. Each client has its own
// concurrency.Session and concurrency.Mutex. Benchmarks compare the lock manager with it. Package
// lockload defines the load and the output.
package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"windlass.dev/tools/bench/peers/lockload"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const dialTimeout = 10 * time.Second

const ttlSeconds = int(lockload.SessionTTL / time.Second)

// Grants a lease for each lock, and unlocks by revoking it: three commits, as on our side.
type leasePerLock struct {
	connection *clientv3.Client
	key        string
	session    *concurrency.Session
}

func (client *leasePerLock) Lock(ctx context.Context) (err error) {
	if client.session, err = concurrency.NewSession(client.connection, concurrency.WithTTL(ttlSeconds)); err != nil {
		return err
	}
	return concurrency.NewMutex(client.session, client.key).Lock(ctx)
}

func (client *leasePerLock) Unlock(context.Context) error { return client.session.Close() }

func main() {
	lockload.Main(open)
}

func open(settings lockload.Settings) (*lockload.Opened, error) {
	connections, err := connect(settings)
	if err != nil {
		return nil, err
	}
	clients := make([]lockload.Client, settings.Clients)
	var sessions []*concurrency.Session
	for index := range clients {
		connection := connections[index%len(connections)]
		if settings.SessionPerLock {
			clients[index] = &leasePerLock{connection: connection, key: "/" + settings.Key(index)}
			continue
		}
		session, err := concurrency.NewSession(connection, concurrency.WithTTL(ttlSeconds))
		if err != nil {
			return nil, err
		}
		sessions = append(sessions, session)
		clients[index] = concurrency.NewMutex(session, "/"+settings.Key(index))
	}
	shut := func() error { return closeAll(sessions, connections) }
	return &lockload.Opened{Clients: clients, Close: shut}, nil
}

func connect(settings lockload.Settings) ([]*clientv3.Client, error) {
	connections := make([]*clientv3.Client, settings.Connections)
	for index := range connections {
		connection, err := clientv3.New(clientv3.Config{
			Endpoints: settings.Endpoints, DialTimeout: dialTimeout, Logger: zap.NewNop(),
		})
		if err != nil {
			return nil, err
		}
		connections[index] = connection
	}
	return connections, nil
}

func closeAll(sessions []*concurrency.Session, connections []*clientv3.Client) error {
	failures := make([]error, len(sessions))
	var group sync.WaitGroup
	for index, session := range sessions {
		group.Go(func() { failures[index] = session.Close() })
	}
	group.Wait()
	for _, connection := range connections {
		failures = append(failures, connection.Close())
	}
	return errors.Join(failures...)
}
