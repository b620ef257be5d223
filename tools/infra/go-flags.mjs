/**
 * Compiler flags for the pinned servers. This is plain JavaScript, because `make run` starts to
 * compile before it has installed the pinned version of Node.js. Go only reuses its cache if the
 * flags are the same.
 */

/**
 * Half of the code, where the servers spend little time: generated clients, conversions and
 * command-line tools. Without inlining, it compiles in two thirds of the time.
 */
const WITHOUT_INLINING = [
  'github.com/google/cadvisor/...',
  'k8s.io/cli-runtime/...',
  'k8s.io/client-go/applyconfigurations/...',
  'k8s.io/client-go/informers/...',
  'k8s.io/client-go/kubernetes/...',
  'k8s.io/client-go/listers/...',
  'k8s.io/kubectl/...',
  'k8s.io/kubernetes/cmd/...',
  'k8s.io/kubernetes/pkg/...',
  'k8s.io/kubernetes/plugin/...',
  'sigs.k8s.io/kustomize/...',
  'sigs.k8s.io/kwok/...',
];

/** Without debugging information, the code compiles 13 % faster. */
const PLAIN = '-dwarf=false';

/** Flags of `go build` and `go list`. If several patterns match a package, the last one is used. */
export const compilerFlags = [
  // With a version stamp, each commit would change the build.
  '-buildvcs=false',
  `-gcflags=all=${PLAIN}`,
  ...WITHOUT_INLINING.map((pattern) => `-gcflags=${pattern}=${PLAIN} -l`),
];

/**
 * Without optimizations, for KWOK. It links the types and clients of all Kubernetes
 * APIs, but runs almost none of this code. etcd needs none of these packages.
 */
const UNOPTIMIZED = [
  'github.com/antlr4-go/...',
  'github.com/google/cel-go/...',
  'github.com/google/gnostic-models/...',
  'k8s.io/api/...',
  'k8s.io/apiserver/...',
  'k8s.io/client-go/...',
  'k8s.io/cri-api/...',
  'k8s.io/kube-openapi/...',
];

export const quickCompilerFlags = [
  ...compilerFlags,
  ...UNOPTIMIZED.map((pattern) => `-gcflags=${pattern}=${PLAIN} -l -N`),
];

/** Fewer garbage collections in the compiler. This saves a fifth of the time. */
export const compilerEnvironment = { GOGC: '400' };
