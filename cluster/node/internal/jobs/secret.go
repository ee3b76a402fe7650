package jobs

import (
	"context"
	"sync/atomic"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/transfer/wipe"
)

// secretRequest wipes a submission when its last reader has finished. That can be after the call has returned,
// because the slowest voter may still be receiving the witness. The methods do nothing for a nil pointer.
type secretRequest struct {
	request *rppv1.SubmitRequest
	recycle func()
	readers atomic.Int32
}

// secretOf returns nil unless a submission carries the witness of a registered circuit. Other jobs are not hiding,
// or are attached, and may refer to their request later. The caller is the first reader.
func secretOf(ctx context.Context, req *rppv1.SubmitRequest) *secretRequest {
	if len(req.CircuitFingerprint) == 0 || len(req.WitnessDigest) > 0 {
		return nil
	}
	s := &secretRequest{request: req, recycle: api.BodyRecycler(ctx)}
	s.addReader()
	return s
}

func (s *secretRequest) addReader() {
	if s != nil {
		s.readers.Add(1)
	}
}

func (s *secretRequest) removeReader() {
	if s != nil && s.readers.Add(-1) == 0 {
		wipe.Request(s.request)
		s.recycle()
	}
}
