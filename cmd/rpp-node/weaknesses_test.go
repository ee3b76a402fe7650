package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/proof"
	"rpp-node/prover/system"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/shapetest"
)

// entryPoint is a way to prove, check or verify a user's circuit.
type entryPoint struct {
	name string
	// refuses has the weaknesses that it refuses, and final those of them that nobody can accept. It passes all others.
	refuses, final weakness.Set
	// lacks has the weaknesses that its circuits cannot have.
	lacks weakness.Set
	// lacksTraces is set if it refuses leaks, but sees only the circuit and the statement.
	lacksTraces bool
	try         func(t *testing.T, c *weakCircuit, accept []string) error
}

var (
	belowFloor = weakness.Of(weakness.LowSecurity)
	everything = weakness.Leaks | weakness.Unsound | belowFloor
	// A verifier also refuses what the verifier of Plonky3 0.8 refuses.
	unverifiable = weakness.Unsound | belowFloor | weakness.Masks
	// A cluster makes no proof that its voters would not verify.
	notInCluster = weakness.Masks | weakness.Of(weakness.TableBelowCap)
)

func TestEachEntryPointRefusesEachWeakness(t *testing.T) {
	testenv.Long(t)
	entries := slices.Concat(localEntryPoints(), clusterEntryPoints(t))
	for _, c := range weakCircuits() {
		c.write(t)
		own := weakness.Of(c.name)
		if err := runWeak(c, own.Strings(), "prove"); err != nil { // The verifiers need this proof.
			t.Fatalf("%s: %v", c.name, err)
		}
		for _, e := range entries {
			if !e.lacks.Has(c.name) {
				t.Run(string(c.name)+"/"+e.name, func(t *testing.T) { e.check(t, c) })
			}
		}
	}
	t.Run("fixed periodic columns", func(t *testing.T) { checkFixedPeriodic(t, entries) })
	t.Run("blinding columns", func(t *testing.T) { checkBlindingColumns(t, entries) })
}

// checkBlindingColumns gives a blinded circuit to the entry points that see its traces.
func checkBlindingColumns(t *testing.T, entries []entryPoint) {
	filled, zeros, silent := blindedCircuit(11, 22, 33, 44, 55, 1), blindedCircuit(0, 0, 0, 0, 0, 1), blindedCircuit(11, 22, 33, 44, 55, 0)
	for _, c := range []*weakCircuit{filled, zeros, silent} {
		c.write(t)
	}
	for _, e := range entries {
		if !e.refuses.Has(weakness.RevealedBus) || e.lacksTraces {
			continue
		}
		if err := errors.Join(e.try(t, filled, nil), e.try(t, zeros, nil)); err != nil {
			t.Errorf("%s: %v", e.name, err)
		}
		if e.final == notInCluster { // A worker does not learn what the request has accepted.
			e.final |= weakness.Of(weakness.RevealedBus)
		}
		t.Run("zero count/"+e.name, func(t *testing.T) { e.check(t, silent) })
	}
}

// checkFixedPeriodic uses a definition that fixes its periodic columns, as the Rust crate writes it.
func checkFixedPeriodic(t *testing.T, entries []entryPoint) {
	c := &weakCircuit{extend: endAtPeriodicValue, fixesPeriodic: true}
	c.write(t)
	for _, e := range entries {
		if err := e.try(t, c, nil); err != nil {
			t.Errorf("%s: %v", e.name, err)
		}
	}
	if err := runWeak(c, nil, "verify"); err != nil {
		t.Errorf("the proof file of the cluster: %v", err)
	}
	_, other, _ := c.inputs()
	other.Periodic[0][0] = []field.Elem{0}
	if err := os.WriteFile(c.stem+".statement", definition.EncodeStatement(&other), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := runWeak(c, everything.Strings(), "verify"); err == nil || !strings.Contains(err.Error(), "fixes periodic column 0") {
		t.Errorf("a statement with other values: %v", err)
	}
}

func (e entryPoint) check(t *testing.T, c *weakCircuit) {
	name := string(c.name)
	wantRefusal := func(accept []string, want string) {
		t.Helper()
		if err := e.try(t, c, accept); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("accepting %q: got %v, want a refusal with %q", accept, err, want)
		}
	}
	if !e.refuses.Has(c.name) {
		if err := e.try(t, c, nil); err != nil {
			t.Error(err)
		}
		return
	}
	wantRefusal(nil, name)
	wantRefusal((everything &^ weakness.Of(c.name)).Strings(), name)
	if e.final.Has(c.name) {
		wantRefusal([]string{name}, name+" cannot be accepted")
		return
	}
	wantRefusal([]string{name, "short-tables"}, "short-table, few-codewords, short-salt")
	if err := e.try(t, c, []string{name}); err != nil {
		t.Errorf("although it is accepted: %v", err)
	}
}

func localEntryPoints() []entryPoint {
	command := func(args ...string) func(*testing.T, *weakCircuit, []string) error {
		return func(_ *testing.T, c *weakCircuit, accept []string) error { return runWeak(c, accept, args...) }
	}
	return []entryPoint{
		{
			name: "p3", refuses: everything, final: weakness.Masks, try: proveAndVerifyInGo,
			lacks: weakness.Of(weakness.FewCodewords, weakness.ShortSalt, weakness.WeakHash, weakness.UnboundPeriodic),
		},
		{name: "prove", refuses: weakness.Leaks, try: command("prove")},
		{name: "check", refuses: everything, lacksTraces: true, try: command("circuits", "inspect", "--check")},
		{name: "check without a floor", refuses: everything &^ belowFloor, lacksTraces: true, try: command("circuits", "inspect", "--check", "--security-floor=0")},
		{name: "verify", refuses: unverifiable, try: command("verify")},
		{name: "verify of a validator", refuses: unverifiable, try: func(_ *testing.T, c *weakCircuit, accept []string) error {
			return runAccepting(accept, "validator", "proofs", "verify", c.stem+".proof", "--circuit", c.stem+".circuit", "--statement", c.stem+".statement")
		}},
		{name: "verify without a floor", refuses: unverifiable &^ belowFloor, try: command("verify", "--security-floor=0")},
		{name: "proof", refuses: unverifiable, try: func(_ *testing.T, c *weakCircuit, accept []string) error {
			made, err := os.ReadFile(c.stem + ".proof")
			if err == nil {
				_, err = (&proof.Verifier{AcceptWeaknesses: accept}).VerifyCircuit(made, c.Definition, c.Statement)
			}
			return err
		}},
		{name: "engine", refuses: weakness.Leaks, try: func(t *testing.T, c *weakCircuit, accept []string) error {
			return callEngine(t, c, engineCall{version: 13, accept: accept})
		}},
		{name: "engine of an earlier crate", refuses: weakness.Leaks, try: func(t *testing.T, c *weakCircuit, accept []string) error {
			return callEngine(t, c, engineCall{version: 12, accept: accept})
		}},
	}
}

// startDevCluster returns the identity directory of the tenant of a new development cluster.
func startDevCluster(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "dev")
	dev := testenv.Command(t, "rpp-node", "dev", "--voters=1", "--workers=1", "--data", dir)
	out, err := dev.StdoutPipe()
	dev.Stderr = dev.Stdout
	if err := cmp.Or(err, dev.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = dev.Process.Signal(os.Interrupt), dev.Wait() })
	var log []string
	for lines := bufio.NewScanner(out); lines.Scan(); log = append(log, lines.Text()) {
		if strings.Contains(lines.Text(), "the cluster is running") {
			go func() { _, _ = io.Copy(io.Discard, out) }()
			return filepath.Join(dir, "validator-dev")
		}
	}
	t.Fatalf("the cluster has not started: %q", log)
	return ""
}

func clusterEntryPoints(t *testing.T) []entryPoint {
	identity := startDevCluster(t)
	options, err := (&remote.Flags{As: identity, Timeout: time.Minute}).Options()
	if err != nil {
		t.Fatal(err)
	}
	tenant, err := caller.Open(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(tenant.Close)
	entry := func(name string, try func(*testing.T, *weakCircuit, []string) error) entryPoint {
		return entryPoint{name: name, refuses: weakness.Leaks | notInCluster, final: notInCluster, try: try}
	}
	api := entry("API", func(t *testing.T, c *weakCircuit, accept []string) error { return submitToAPI(t, tenant, c, accept) })
	api.lacksTraces = true
	return []entryPoint{
		entry("submit", func(_ *testing.T, c *weakCircuit, accept []string) error {
			return runWeak(c, accept, "submit", "--as", identity)
		}),
		entry("client", func(t *testing.T, c *weakCircuit, accept []string) error {
			return proveWithClient(t, identity, c, accept)
		}),
		api,
		entry("engine of a cluster", func(t *testing.T, c *weakCircuit, accept []string) error {
			return callEngine(t, c, engineCall{version: 13, accept: accept, identity: identity})
		}),
	}
}

// runWeak runs a command on the files of a circuit.
func runWeak(c *weakCircuit, accept []string, args ...string) error {
	return runAccepting(accept, append(slices.Clone(args), c.stem)...)
}

func runAccepting(accept []string, args ...string) error {
	for _, name := range accept {
		args = append(args, "--accept-weakness", name)
	}
	if text, code := runLine(args...); code != 0 {
		return errors.New(text)
	}
	return nil
}

func proveAndVerifyInGo(t *testing.T, c *weakCircuit, accept []string) error {
	tables, st, traces := c.inputs()
	circuit, err := p3.Compile(p3.Config{FRI: c.params(), Hiding: c.hiding != system.Hiding{}, AcceptWeaknesses: accept}, tables...)
	if err != nil {
		return err
	}
	defer circuit.Close()
	made, proveErr := circuit.Prove(t.Context(), st, traces...)
	if proveErr != nil && c.spare > 0 { // Verify cannot know what the blinding columns hold.
		return proveErr
	}
	verifyErr := circuit.Verify(st, made)
	if fmt.Sprint(proveErr) != fmt.Sprint(verifyErr) {
		t.Errorf("Prove returns %v, but Verify returns %v", proveErr, verifyErr)
	}
	return verifyErr
}

func proveWithClient(t *testing.T, identity string, c *weakCircuit, accept []string) error {
	to, err := client.Open(identity)
	if err != nil {
		return err
	}
	defer to.Close()
	circuit, err := client.NewCircuit(c.Definition)
	if err == nil {
		_, err = to.ProveCircuit(t.Context(), client.CircuitRequest{Circuit: circuit, Statement: c.Statement, Traces: c.Traces, AcceptWeaknesses: accept})
	}
	return err
}

// submitToAPI makes the two calls of a program that has no client library, so only the leader can refuse them.
func submitToAPI(t *testing.T, to *caller.Caller, c *weakCircuit, accept []string) error {
	registered, err := to.Circuits.Register(t.Context(), &rppv1.RegisterCircuitRequest{Body: c.Definition})
	if err != nil {
		return err
	}
	submitted, err := to.Jobs.Submit(t.Context(), &rppv1.SubmitRequest{
		CircuitFingerprint: registered.Circuit.Fingerprint, Statement: c.Statement, WitnessDigest: bytes.Repeat([]byte{1}, 32), AcceptWeaknesses: accept,
	})
	if err == nil { // Nobody will send the traces.
		_, err = to.Jobs.Cancel(t.Context(), &rppv1.CancelRequest{Id: submitted.Job.Id})
	}
	return err
}

// engineCall is a request for a proof, or with an identity for a job.
type engineCall struct {
	version  byte
	accept   []string
	identity string
}

func appendField(b, field []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(field))), field...)
}

// frame returns the request as docs/formats/pipe.md describes it.
func (e engineCall) frame(c *weakCircuit) ([]byte, error) {
	body, _, err := usercircuit.Parts(c.Definition)
	request := make([]byte, 8)
	if e.identity != "" {
		request[0] = 2
	}
	for _, field := range [][]byte{body, c.Statement, shapetest.Seed(7)[:], nil} {
		request = appendField(request, field)
	}
	request = append(request, make([]byte, 4+16+4+8)...)
	request = appendField(request, []byte(strings.Join(e.accept, ",")))
	request = append(request, make([]byte, 4+4)...) // The request has no idempotency key and no fallback.
	return append(binary.LittleEndian.AppendUint64([]byte{1, 0, 0, 0}, uint64(len(request))), request...), err
}

func unixPair(t *testing.T) (ours *net.UnixConn, theirs *os.File) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	syscall.CloseOnExec(fds[1])
	file, theirs := os.NewFile(uintptr(fds[0]), "ours"), os.NewFile(uintptr(fds[1]), "theirs")
	defer file.Close()
	conn, err := net.FileConn(file)
	if err != nil {
		t.Fatal(err)
	}
	return conn.(*net.UnixConn), theirs
}

// callEngine makes one call of a new engine.
func callEngine(t *testing.T, c *weakCircuit, e engineCall) error {
	control, stdin := unixPair(t)
	engine := testenv.Command(t, "rpp-node", "pipe")
	if e.identity != "" {
		engine.Args = append(engine.Args, "--as", e.identity)
	}
	engine.Stdin = stdin
	if err := cmp.Or(engine.Start(), stdin.Close()); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = control.Close(), engine.Wait() }()
	socket, theirs := unixPair(t)
	defer socket.Close()
	shared, err := os.CreateTemp(t.TempDir(), "traces")
	if err != nil {
		t.Fatal(err)
	}
	defer shared.Close()
	_, fillErr := shared.Write(c.Traces)
	_, _, sendErr := control.WriteMsgUnix([]byte{e.version}, syscall.UnixRights(int(theirs.Fd()), int(shared.Fd())), nil)
	frame, frameErr := e.frame(c)
	_, writeErr := socket.Write(frame)
	if err := cmp.Or(fillErr, sendErr, frameErr, writeErr, theirs.Close()); err != nil {
		t.Fatal(err)
	}
	return e.answer(t, c, socket)
}

// answer waits for the frame that ends a call.
func (e engineCall) answer(t *testing.T, c *weakCircuit, socket io.Reader) error {
	const frameProof, frameError, frameNotice, frameJob, classWeakness = 5, 6, 7, 8, 8
	for {
		var header [12]byte
		_, headerErr := io.ReadFull(socket, header[:])
		contents := make([]byte, binary.LittleEndian.Uint64(header[4:]))
		if _, err := io.ReadFull(socket, contents); cmp.Or(headerErr, err) != nil {
			t.Fatal(headerErr, err)
		}
		switch header[0] {
		case frameProof:
			return nil
		case frameJob: // An attached job needs its engine.
			if text, code := runLine("jobs", "watch", hex.EncodeToString(contents), "--as", e.identity); code != 0 {
				return errors.New(text)
			}
			return nil
		case frameNotice:
			t.Errorf("the engine sends the notice %q", contents)
		case frameError:
			class, end := byte(classWeakness), appendField(nil, []byte(c.name))
			if bytes.Contains(contents, []byte("E122-weakness")) != (contents[0] == class && bytes.HasSuffix(contents, end)) {
				t.Errorf("the error frame is %q", contents)
			}
			return fmt.Errorf("%q", contents)
		}
	}
}
