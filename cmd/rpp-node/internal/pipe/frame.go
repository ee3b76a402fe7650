package pipe

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/client/caller"
	"rpp-node/prover/definition"
	"rpp-node/prover/system/weakness"
)

// frameType says what a frame on a call socket holds.
type frameType uint32

const (
	frameRequest frameType = 1 + iota
	frameNeedValues
	frameValues
	frameStage
	frameProof
	frameError
	frameNotice
	frameJob
	frameNeedTraces
	frameTraces
	frameReturned
	framePiece
	frameOutline
	frameNeedNodes
	frameNodes
	frameNeedWeights
	frameWeights
	frameNeedSample
	frameSample
	frameProgress
	frameFollow
	frameUnfollow
	frameEnded
	frameOrigin
)

const (
	headerBytes  = 12
	seedBytes    = 32
	jobBytes     = 32
	urgencyBytes = 16
	// maxRequestBytes bounds a request: its numbers, the seed, the job's ID, the definition's body, the statement, a proof, the
	// accepted weaknesses and the idempotency key.
	maxRequestBytes = 68 + 2*maxNamesBytes + seedBytes + jobBytes + definition.MaxBodyBytes + definition.MaxStatementBytes + definition.MaxProofBytes
	maxNamesBytes   = 1 << 10
	// maxThreads is far above any machine's cores.
	maxThreads = 4096
)

// errProtocol is wrapped by the errors for frames that break the protocol.
var errProtocol = errors.New("invalid request")

// writeFrame sends a frame whose contents are the given slices, one after the other.
func writeFrame(w io.Writer, t frameType, contents ...[]byte) error {
	var length uint64
	for _, b := range contents {
		length += uint64(len(b))
	}
	header := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint32(nil, uint32(t)), length)
	buffers := append(net.Buffers{header}, contents...)
	_, err := buffers.WriteTo(w)
	return err
}

// header begins a frame.
type header struct {
	kind   frameType
	length uint64
}

func nextHeader(r io.Reader) (header, error) {
	var b [headerBytes]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return header{}, err
	}
	return header{frameType(binary.LittleEndian.Uint32(b[:])), binary.LittleEndian.Uint64(b[4:])}, nil
}

// check refuses a frame of another type than the wanted type, and a frame that is too long.
func (h header) check(want frameType, most int64) error {
	if h.kind != want {
		return fmt.Errorf("%w: a frame has type %d, want %d", errProtocol, h.kind, want)
	}
	if h.length > uint64(most) {
		return fmt.Errorf("%w: a frame has %d bytes, but the limit is %d", definition.ErrTooLarge, h.length, most)
	}
	return nil
}

// readContents checks the header, and reads the rest of its frame.
func (h header) readContents(r io.Reader, want frameType, most int64) ([]byte, error) {
	if err := h.check(want, most); err != nil {
		return nil, err
	}
	contents := make([]byte, h.length)
	_, err := io.ReadFull(r, contents)
	return contents, err
}

// readHeader reads the header of a frame of the wanted type, and returns the frame's length.
func readHeader(r io.Reader, want frameType, most int64) (int64, error) {
	h, err := nextHeader(r)
	if err == nil {
		err = h.check(want, most)
	}
	if err != nil {
		return 0, err
	}
	return int64(h.length), nil
}

// The actions of a request.
const (
	actionProve = iota
	actionCheck
	actionSubmit
	actionCollect
	actionConvert
	actionCommit
	actionCommitLightly
	actionSubmitRegistered
	actionFind
	actionProgress
	actionCancel
	actionAbandon
	actionFollow
	actionCheckIdentity
	actionCheckCircuit
)

// request is the first frame of a call, unless an outline precedes it.
type request struct {
	action           uint32
	threads          int // 0 for all cores
	body, statement  []byte
	seed             *[seedBytes]byte // of the masks; nil if the request has none
	job              []byte           // the ID of the job that the request is about
	deferred         bool             // the client fills the shared memory only when the engine asks for the traces
	urgency          caller.Urgency   // of the job to submit
	proof            []byte           // to convert
	valuesChecksum   uint64           // of the preprocessed values, by any function that the client chooses
	acceptWeaknesses []string
	accepted         weakness.Set // the request's names and the engine's
	idempotencyKey   string       // of the job to submit, find or cancel
	hasFallback      bool         // the client proves on this machine if the cluster is down
	wantsOrigin      bool         // the client speaks version 13, and so understands frameOrigin
	verifies         bool         // the client relies on the engine's verifier
	requiresGPU      bool         // an engine that has a GPU must not use the CPU instead
}

// The flags of a request.
const (
	flagVerify = 1 << iota
	flagRequireGPU
	flagsEnd
)

// submits reports whether the request hands a job to the cluster.
func (q *request) submits() bool {
	return q.action == actionSubmit || q.action == actionSubmitRegistered
}

// namesJob reports whether the request must have the ID of a job.
func (q *request) namesJob() bool {
	return slices.Contains([]uint32{actionCollect, actionProgress, actionCancel, actionAbandon}, q.action)
}

func (q *request) jobID() [jobBytes]byte { return [jobBytes]byte(q.job) }

// needsCluster reports whether only the engine of an identity can serve the request.
func (q *request) needsCluster() bool {
	return q.submits() || q.namesJob() || slices.Contains([]uint32{actionFind, actionFollow, actionCheckIdentity}, q.action)
}

// commits reports whether the request is a set-up.
func (q *request) commits() bool { return q.action == actionCommit || q.action == actionCommitLightly }

// refusedLeaks returns the weaknesses that end the call before it reads the traces. A check has none, because it makes no
// proof, and names a broken row before a revealed bus.
func (q *request) refusedLeaks() weakness.Set {
	if q.action == actionCheck {
		return 0
	}
	return weakness.Leaks &^ q.accepted
}

// cutBytes splits off a field that begins with its length. It reports whether b holds the whole field.
func cutBytes(b []byte) (field, rest []byte, ok bool) {
	if len(b) < 4 || uint64(binary.LittleEndian.Uint32(b)) > uint64(len(b)-4) {
		return nil, nil, false
	}
	end := 4 + int(binary.LittleEndian.Uint32(b))
	return b[4:end], b[end:], true
}

func decodeRequest(b []byte) (*request, error) {
	malformed := fmt.Errorf("%w: the request frame is malformed", errProtocol)
	if len(b) < 8 {
		return nil, malformed
	}
	q := &request{action: binary.LittleEndian.Uint32(b), threads: int(min(binary.LittleEndian.Uint32(b[4:]), maxThreads))}
	b = b[8:]
	var seed []byte
	var ok bool
	for _, part := range []*[]byte{&q.body, &q.statement, &seed, &q.job} {
		if *part, b, ok = cutBytes(b); !ok {
			return nil, malformed
		}
	}
	if len(b) < 4+urgencyBytes {
		return nil, malformed
	}
	deferred := binary.LittleEndian.Uint32(b)
	if deferred > 1 || deferred == 1 && q.action > actionCheck {
		return nil, malformed
	}
	q.deferred = deferred == 1
	q.urgency = decodeUrgency(b[4:])
	if q.proof, b, ok = cutBytes(b[4+urgencyBytes:]); !ok || len(b) < 8 {
		return nil, malformed
	}
	q.valuesChecksum = binary.LittleEndian.Uint64(b)
	if !q.decodeLastFields(b[8:]) || q.action > actionCheckCircuit || q.namesJob() && len(q.job) != jobBytes || len(seed) != 0 && len(seed) != seedBytes {
		return nil, malformed
	}
	if len(seed) != 0 {
		q.seed = (*[seedBytes]byte)(seed)
	}
	return q, nil
}

// decodeLastFields reads the accepted weaknesses, the idempotency key, the fallback, and the flags that version 12 lacks.
// It reports whether b is just these fields.
func (q *request) decodeLastFields(b []byte) bool {
	names, b, ok := cutBytes(b)
	if !ok || len(names) > maxNamesBytes {
		return false
	}
	key, b, ok := cutBytes(b)
	if !ok || len(key) > maxNamesBytes || len(b) != 4 && len(b) != 8 || binary.LittleEndian.Uint32(b) > 1 {
		return false
	}
	q.acceptWeaknesses = strings.Split(string(names), ",")
	q.idempotencyKey = string(key)
	q.hasFallback = b[0] == 1
	if q.wantsOrigin = len(b) == 8; !q.wantsOrigin {
		return true
	}
	flags := binary.LittleEndian.Uint32(b[4:])
	q.verifies = flags&flagVerify != 0
	q.requiresGPU = flags&flagRequireGPU != 0
	return flags < flagsEnd
}

// decodeUrgency reads the first urgencyBytes of b.
func decodeUrgency(b []byte) caller.Urgency {
	u := caller.Urgency{Priority: int32(binary.LittleEndian.Uint32(b[8:])), MaxWorkers: binary.LittleEndian.Uint32(b[12:])}
	if ms := binary.LittleEndian.Uint64(b); ms != 0 {
		u.Deadline = time.Now().Add(time.Duration(min(ms, uint64(api.DeadlineMax.Milliseconds()))) * time.Millisecond)
	}
	return u
}
