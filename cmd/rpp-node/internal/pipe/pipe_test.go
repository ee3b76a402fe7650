package pipe

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func socketPair() (ours *net.UnixConn, theirs *os.File) {
	syscall.ForkLock.RLock() // the engine of a parallel test must not inherit the sockets
	fds := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	unix.CloseOnExec(fds[0])
	unix.CloseOnExec(fds[1])
	syscall.ForkLock.RUnlock()
	file := os.NewFile(uintptr(fds[0]), "ours")
	defer file.Close()
	return must(unixConn(file)), os.NewFile(uintptr(fds[1]), "theirs")
}

// client is the other side of the protocol.
type client struct {
	t       *testing.T
	control *net.UnixConn
	server  *Server
	ended   chan error
	// newMemory, if set, creates the shared memory of a call.
	newMemory func() *os.File
}

func start(t *testing.T) *client { return startWith(t, 0, 0) }

// startWith starts an engine with a limit and an amount of available memory.
func startWith(t *testing.T, limit, available int64) *client {
	return serveWith(t, &Server{LimitBytes: limit, Available: func() int64 { return available }})
}

func serveWith(t *testing.T, server *Server) *client {
	control, theirs := socketPair()
	server.Code, server.MemoryBytes = func(error) string { return "E000-test" }, cmp.Or(server.MemoryBytes, 256<<20)
	if server.AcceptWeaknesses == nil { // Most hiding jobs of these tests have no salts.
		server.AcceptWeaknesses = []string{string(weakness.ShortSalt)}
	}
	c := &client{t, control, server, make(chan error, 1), nil}
	go func() {
		defer theirs.Close()
		c.ended <- c.server.Serve(theirs)
	}()
	t.Cleanup(func() { control.Close() })
	hello := make([]byte, 9)
	if must(io.ReadFull(control, hello)); string(hello) != "RPPPIPE\x0c\x0d" {
		t.Fatalf("the greeting is %q", hello)
	}
	return c
}

// job is a table of counters, whose first column equals a preprocessed column plus a constant.
type job struct {
	sys    *system.System
	st     *verifier.Statement
	trace  matrix.Matrix
	values []byte
	nodes  []byte // answer the request for a level of the Merkle tree
	// audit answers a question of a light set-up.
	audit func(question frameType, contents []byte) []byte
}

func (j *job) circuit() custom.Circuit { return must(usercircuit.Body(definition.EncodeBody(j.sys))) }

func newJob(logRows, width int, constant uint64) *job {
	return newJobWith(logRows, width, constant, 1, system.Hiding{})
}

func newJobWith(logRows, width int, constant uint64, logBlowup int, hiding system.Hiding) *job {
	return newJobWithKey(logRows, width, 1, constant, logBlowup, hiding)
}

func newJobWithKey(logRows, width, prepWidth int, constant uint64, logBlowup int, hiding system.Hiding) *job {
	f := field.BabyBear
	j := &job{st: &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}, trace: matrix.New(1<<logRows, width)}
	var prep []field.Elem
	for r := range 1 << logRows {
		for c := range prepWidth {
			prep = append(prep, f.FromUint(uint64(r*(c+1))))
			j.values = field.AppendWord(j.values, prep[len(prep)-1])
		}
		for c := range width {
			j.trace.Row(r)[c] = f.FromUint(uint64(r+c) + constant)
		}
	}
	b := air.NewBuilder(f, "counters", width, 0)
	b.SetPreprocessed(prepWidth, prep)
	b.AssertEqual(b.Main(0), b.Prep(0).AddConst(constant))
	b.AssertEqual(b.Main(width-1), b.Main(0).AddConst(uint64(width-1)))
	params := fri.Params{LogBlowup: logBlowup, MaxLogArity: 2, NumQueries: 8}
	protocol := system.DefaultProtocol(merkle.Keccak, params)
	protocol.Format, protocol.Kind, protocol.Hiding = system.Format08, system.Uni, hiding
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, []lookup.Rules{{Hiding: hiding != system.Hiding{}}})
	j.sys = must(system.NewCustom(c, field.ExtOf(f, 4), merkle.Keccak, params, protocol))
	must(engine.NewKey(j.sys, device.NewCPU(1))).Release()
	return j
}

// fill writes the job's trace at an aligned offset, so that a large one is mapped.
func (j *job) fill(shared *os.File) {
	var packed bytes.Buffer
	must(0, definition.WriteTraces(&packed, []matrix.Matrix{j.trace}))
	const header = 28
	head, rows := packed.Bytes()[:header], packed.Bytes()[header:]
	binary.LittleEndian.PutUint64(head[header-8:], definition.Alignment)
	must(shared.Write(head))
	must(shared.WriteAt(rows, definition.Alignment))
}

// share returns the shared memory for a request. It is filled unless the request defers its traces.
func (c *client) share(j *job, request []byte) (shared *os.File) {
	if c.newMemory != nil {
		shared = c.newMemory()
	} else {
		shared = must(os.CreateTemp(c.t.TempDir(), "traces"))
	}
	if q, err := decodeRequest(request); err != nil || !q.deferred {
		j.fill(shared)
	}
	return shared
}

// open begins a call.
func (c *client) open(j *job, request []byte) *net.UnixConn {
	shared := c.share(j, request)
	defer shared.Close()
	return c.openWith(shared, request)
}

func (c *client) openWith(shared *os.File, request []byte) *net.UnixConn {
	socket := c.connect(shared)
	must(0, writeFrame(socket, frameRequest, request))
	return socket
}

// connect opens a call without sending a frame.
func (c *client) connect(shared *os.File) *net.UnixConn {
	socket, theirs := socketPair()
	defer theirs.Close()
	if _, _, err := c.control.WriteMsgUnix([]byte{highestVersion}, unix.UnixRights(int(theirs.Fd()), int(shared.Fd())), nil); err != nil {
		c.t.Error(err)
	}
	return socket
}

// answer is what a call has received.
type answer struct {
	stages       []string
	neededValues bool
	neededNodes  int
	returned     bool
	origin       string // the frame's contents
	notices      []string
	parts        map[int][]byte // of a commitment
	pieceBytes   int
	last         frameType
	payload      []byte
}

func (c *client) call(j *job, request []byte) answer {
	shared := c.share(j, request)
	defer shared.Close()
	socket := c.openWith(shared, request)
	defer socket.Close()
	return converse(j, shared, socket)
}

// converse answers the engine until the call ends.
func converse(j *job, shared *os.File, socket *net.UnixConn) (a answer) {
	for a.last != frameProof && a.last != frameError {
		var header [headerBytes]byte
		must(io.ReadFull(socket, header[:]))
		a.last, a.payload = frameType(binary.LittleEndian.Uint32(header[:])), make([]byte, binary.LittleEndian.Uint64(header[4:]))
		must(io.ReadFull(socket, a.payload))
		switch a.last {
		case frameStage:
			a.stages = append(a.stages, string(a.payload))
		case frameNotice:
			a.notices = append(a.notices, string(a.payload))
		case frameOrigin:
			a.origin = string(a.payload)
		case frameReturned:
			a.returned = true
		case framePiece:
			a.addPiece(a.payload)
		case frameNeedTraces:
			j.fill(shared)
			must(0, writeFrame(socket, frameTraces, nil))
		case frameNeedNodes:
			a.neededNodes = 1 << binary.LittleEndian.Uint32(a.payload)
			_ = writeFrame(socket, frameNodes, j.nodes) // The engine does not read a frame of the wrong size.
		case frameNeedWeights:
			_ = writeFrame(socket, frameWeights, j.audit(a.last, a.payload)) // The engine does not read an oversized frame.
		case frameNeedSample:
			_ = writeFrame(socket, frameSample, j.audit(a.last, a.payload))
		case frameNeedValues:
			a.neededValues = true
			must(0, writeFrame(socket, frameValues, j.values))
		}
	}
	return a
}

func (c *client) prove(j *job) answer { return c.proveWith(j, j.request(actionProve)) }

func (c *client) proveWith(j *job, request []byte) answer {
	a := c.call(j, request)
	if a.last != frameProof {
		c.t.Errorf("the engine answers %q", a.payload)
	} else if err := verifier.VerifyBytes(j.sys, j.st, a.payload, definition.MaxProofBytes); err != nil {
		c.t.Error(err)
	}
	return a
}

func TestValuesAreAskedForOnce(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	first, second := c.prove(j), c.prove(j)
	if !first.neededValues || second.neededValues {
		t.Errorf("the engine asked for the values: first %v, then %v", first.neededValues, second.neededValues)
	}
	if first.stages[0] != "set-up" || first.stages[len(first.stages)-1] != "query" {
		t.Errorf("the stages are %q", first.stages)
	}
}

// More circuits than the cache holds are proved at once, some of them from mapped traces.
func TestConcurrentCalls(t *testing.T) {
	testenv.Long(t)
	c := serveWith(t, &Server{MemoryBytes: 64 << 30, Available: func() int64 { return 0 }})
	var calls sync.WaitGroup
	for i := range maxCached + 8 {
		j := newJob(3, 2, uint64(i))
		if i%16 == 0 {
			j = newJob(13, 40, uint64(i))
		}
		calls.Go(func() { c.prove(j) })
	}
	calls.Wait()
	c.awaitStates()
	c.server.budget.mu.Lock()
	defer c.server.budget.mu.Unlock()
	if n := len(c.server.budget.ledger.keys); n != maxCached {
		t.Errorf("the cache holds %d keys, want %d", n, maxCached)
	}
}

// These are the golden bytes of an error frame.
func TestBrokenTrace(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	j.trace.Row(5)[2] = field.BabyBear.FromUint(123456)
	if a := c.call(j, j.request(actionProve)); a.last != frameError || class(a.payload[0]) != classUnsatisfied {
		t.Errorf("proving: frame %d, %q", a.last, a.payload)
	}
	const want = "\x02\x00\x00\x00" + "\x09\x00\x00\x00E000-test" +
		"\x5d\x00\x00\x00witness does not satisfy the circuit: table \"counters\": constraint 1 does not vanish on row 5" +
		"\x30\x00\x00\x00Correct the trace, the public values or the AIR." +
		"\x00\x00\x00\x00\x05\x00\x00\x00\x01\x00\x00\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	if a := c.call(j, j.request(actionCheck)); a.last != frameError || string(a.payload) != want {
		t.Errorf("checking: frame %d, %q", a.last, a.payload)
	}
	valid := newJob(4, 3, 0)
	if a := c.call(valid, valid.request(actionCheck)); a.last != frameProof || len(a.payload) != 0 {
		t.Errorf("checking valid traces: frame %d, %q", a.last, a.payload)
	}
}

// A bad or abandoned call fails alone, and the engine serves the next one.
func TestBadCalls(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	good := j.request(actionProve)
	wrongValues, taller, uncommitted := *j, *j, newJob(4, 3, 1)
	uncommitted.sys.PrepCap = nil
	wrongValues.values = make([]byte, len(j.values))
	taller.trace = newJob(5, 3, 0).trace
	for name, a := range map[string]answer{
		"an unknown action":   c.call(j, j.request(actionSubmitRegistered+1)),
		"a truncated request": c.call(j, good[:len(good)-1]),
		"other values":        c.call(&wrongValues, good),
		"no commitment":       c.call(uncommitted, uncommitted.request(actionProve)),
		"other traces":        c.call(&taller, good),
	} {
		if a.last != frameError || class(a.payload[0]) != classInvalid {
			t.Errorf("%s: frame %d, %q", name, a.last, a.payload)
		}
	}
	c.open(j, good).Close()
	c.prove(j)
}

func TestProofBeyondTheMemoryIsRefused(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	j.sys.FRI.LogBlowup = 23 // the preprocessed column alone then takes 512 MiB
	if a := c.call(j, j.request(actionProve)); a.last != frameError || class(a.payload[0]) != classTooLarge || a.neededValues {
		t.Errorf("frame %d, %q", a.last, a.payload)
	}
}

func TestServeEnds(t *testing.T) {
	c := start(t)
	c.control.Close()
	if err := <-c.ended; err != nil {
		t.Errorf("after the client has gone: %v", err)
	}
	for _, version := range []byte{lowestVersion - 1, highestVersion + 1} {
		c = start(t)
		must(c.control.Write([]byte{version}))
		if err := <-c.ended; err == nil || !strings.Contains(err.Error(), "use matching releases") {
			t.Errorf("a call of version %d: %v", version, err)
		}
	}
	file := must(os.Open(os.DevNull))
	defer file.Close()
	if err := new(Server).Serve(file); !errors.Is(err, ErrNoSocket) {
		t.Errorf("without a socket: %v", err)
	}
}

func TestOnlyFormat07IsConverted(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	proof := c.prove(j).payload
	a := c.call(j, j.requestWith(fields{action: actionConvert, proof: string(proof)}))
	if a.last != frameError || class(a.payload[0]) != classUnsupported || a.neededValues {
		t.Errorf("frame %d, %q", a.last, a.payload)
	}
}

// These are the golden bytes of an origin frame.
func TestOriginSaysWhetherTheProofWasVerified(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	for f, want := range map[fields]string{
		{ofVersion12: true}: "",
		{}:                  "\x00\x00\x00\x00\x00\x00\x00\x00",
		{flags: flagVerify}: "\x01\x00\x00\x00\x00\x00\x00\x00",
	} {
		if a := c.proveWith(j, j.requestWith(f)); a.origin != want {
			t.Errorf("%+v: the origin is %q, want %q", f, a.origin, want)
		}
	}
}
