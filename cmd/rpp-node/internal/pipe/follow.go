package pipe

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"
)

// numberBytes is the size of the number by which a client names one of the jobs that it follows.
const numberBytes = 8

// follower serves a call that follows any number of jobs, and reports each of them when it has ended.
type follower struct {
	*call
	stops sync.Map // from the number of each followed job to its context.CancelFunc
}

// follow reads the client's frames until the client ends the call.
func (c *call) follow() error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	f := &follower{call: c}
	for {
		h, err := nextHeader(c.socket)
		if err != nil {
			return err
		}
		kind, size := frameFollow, numberBytes+jobBytes
		if h.kind == frameUnfollow {
			kind, size = frameUnfollow, numberBytes
		}
		contents, err := h.readContents(c.socket, kind, int64(size))
		if err != nil {
			return err
		}
		if len(contents) != size {
			return fmt.Errorf("%w: a frame of type %d has %d bytes, want %d", errProtocol, kind, len(contents), size)
		}
		number := binary.LittleEndian.Uint64(contents)
		f.stop(number)
		if kind == frameFollow {
			f.begin(ctx, number, [jobBytes]byte(contents[numberBytes:]))
		}
	}
}

// stop ends the wait for a job. It reports whether the job was followed.
func (f *follower) stop(number uint64) bool {
	stop, found := f.stops.LoadAndDelete(number)
	if found {
		stop.(context.CancelFunc)()
	}
	return found
}

// begin waits for a job in a new goroutine.
func (f *follower) begin(ctx context.Context, number uint64, id [jobBytes]byte) {
	ctx, stop := context.WithCancel(ctx)
	f.stops.Store(number, stop)
	go func() {
		err := f.Cluster.AwaitEnd(ctx, id)
		var failure []byte
		if err != nil {
			failure = encodeFailure(err, f.Code(err))
		}
		if f.stop(number) {
			_ = writeFrame(f.socket, frameEnded, binary.LittleEndian.AppendUint64(nil, number), failure) // It fails only if the client has gone.
		}
	}()
}
