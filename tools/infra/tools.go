//go:build tools

// Package infra pins the programs that are compiled from their own main packages.
package infra

import (
	_ "github.com/fullstorydev/grpcurl/cmd/grpcurl"
	_ "github.com/nats-io/nats-server/v2"
	_ "go.etcd.io/etcd/server/v3"
	_ "helm.sh/helm/v3/cmd/helm"
	_ "helm.sh/helm/v4/cmd/helm"
	_ "sigs.k8s.io/kwok/cmd/kwok"
)
