package pipe

import (
	"bytes"
	"io"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
)

func TestHeartbeatsContinueWhileACallWaits(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	waiting := c.open(j, j.request(actionProve)) // it never gets its preprocessed values
	defer waiting.Close()
	beats := make([]byte, 2)
	if must(io.ReadFull(c.control, beats)); string(beats) != "\x00\x00" {
		t.Errorf("the heartbeats are %q", beats)
	}
}

func TestEngineWithoutIdentitySubmitsNothing(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	if a := c.call(j, j.request(actionSubmit)); a.last != frameError || class(a.payload[0]) != classInvalid {
		t.Errorf("frame %d, %q", a.last, a.payload)
	}
}

func TestOrphanedEngineEnds(t *testing.T) {
	var orphaned atomic.Bool
	c := serveWith(t, &Server{Available: func() int64 { return 0 }, Orphaned: orphaned.Load})
	c.prove(newJob(4, 3, 0))
	orphaned.Store(true)
	if err := <-c.ended; err != nil {
		t.Error(err)
	}
}

// Linux drops the descriptors that exceed a process's limit of open files.
func TestCallWithMissingDescriptorsFailsAlone(t *testing.T) {
	c := start(t)
	must(c.control.Write([]byte{highestVersion}))
	socket, theirs := socketPair()
	defer socket.Close()
	defer theirs.Close()
	if _, _, err := c.control.WriteMsgUnix([]byte{highestVersion}, unix.UnixRights(int(theirs.Fd())), nil); err != nil {
		t.Fatal(err)
	}
	must(readHeader(socket, frameError, maxMessageBytes))
	if refusal := must(io.ReadAll(socket)); class(refusal[0]) != classUnavailable || !bytes.Contains(refusal, []byte("ulimit -n")) {
		t.Errorf("the refusal is %q", refusal)
	}
	c.prove(newJob(4, 3, 0))
}
