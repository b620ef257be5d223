package lockload

import (
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The exit status after a change of leader. etcd's clients don't retry, so it ends the run, and the
// caller can start a new one. (EX_TEMPFAIL in sysexits.h.)
const unavailableStatus = 75

func exitStatus(err error) int {
	if isUnavailable(err) {
		return unavailableStatus
	}
	return 1
}

// For joined errors, all must be. Otherwise, a change of leader could hide another error.
func isUnavailable(err error) bool {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, each := range joined.Unwrap() {
			if !isUnavailable(each) {
				return false
			}
		}
		return true
	}
	// etcd's client converts a gRPC status to this.
	var coded interface{ Code() codes.Code }
	if errors.As(err, &coded) {
		return coded.Code() == codes.Unavailable
	}
	return status.Code(err) == codes.Unavailable
}
