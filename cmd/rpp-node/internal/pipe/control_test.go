package pipe

import (
	"bytes"
	"encoding/binary"
	"io"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
)

// requestOfVersion4 returns a request without a job's ID.
func requestOfVersion4(j *job, action, deferred uint32) []byte {
	return binary.LittleEndian.AppendUint32(appendString(withSeed(j.request(action), seedA), ""), deferred)
}

func TestHeartbeatsContinueWhileACallWaits(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	c.version = version4
	waiting := c.open(j, requestOfVersion4(j, actionProve, 0)) // it never gets its preprocessed values
	defer waiting.Close()
	beats := make([]byte, 2)
	if must(io.ReadFull(c.control, beats)); string(beats) != "\x00\x00" {
		t.Errorf("the heartbeats are %q", beats)
	}
}

func TestEarlierVersionsGetNoHeartbeats(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	c.version = version3
	c.proveWith(j, appendString(proveRequest(j), ""))
	must(0, c.control.CloseWrite())
	if rest := must(io.ReadAll(c.control)); len(rest) != 0 {
		t.Errorf("the greeting is followed by %q", rest)
	}
}

func TestEngineWithoutIdentitySubmitsNothing(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	c.version = version4
	if a := c.call(j, requestOfVersion4(j, actionSubmit, 0)); a.last != frameError || class(a.payload[0]) != classInvalid {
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
	must(c.control.Write([]byte{version1}))
	socket, theirs := socketPair()
	defer socket.Close()
	defer theirs.Close()
	if _, _, err := c.control.WriteMsgUnix([]byte{version1}, unix.UnixRights(int(theirs.Fd())), nil); err != nil {
		t.Fatal(err)
	}
	must(readHeader(socket, frameError, maxMessageBytes))
	if refusal := must(io.ReadAll(socket)); class(refusal[0]) != classUnavailable || !bytes.Contains(refusal, []byte("ulimit -n")) {
		t.Errorf("the refusal is %q", refusal)
	}
	c.prove(newJob(4, 3, 0))
}
