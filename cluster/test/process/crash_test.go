//go:build linux

package process

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/shapetest"
)

const (
	// crashRounds each crash a device, a worker and an engine.
	crashRounds = 34
	// markedCell is every cell of the trace, in Montgomery form.
	markedCell                 field.Elem = 0x5ec4e75a
	markedLogRows, markedWidth            = 17, 24
)

// The lengths are coprime, so the rounds try every pair.
var (
	fatalSignals    = []syscall.Signal{unix.SIGABRT, unix.SIGQUIT, unix.SIGSEGV, unix.SIGBUS}
	tracebackLevels = []string{"crash", "none", "system", "single", "all"}
)

var (
	machineWord   = regexp.MustCompile(`.*\b0x[0-9a-f]{6,}\b.*`)
	witnessMapped = regexp.MustCompile(`RssShmem:\s*[1-9]`)
)

// crashGate is a cluster with one worker, and a user with a hiding circuit.
type crashGate struct {
	*fleet
	worker  *instance
	user    string // the directory of the user's identity
	inputs  string // the directory of the circuit's files, which is not searched
	traces  []byte
	request []byte // the frame that asks an engine for the proof
	random  *rand.Rand
	started int // the number of commands
}

// TestCrashGate crashes the processes that handle a hiding witness, and searches everything that they leave.
func TestCrashGate(t *testing.T) {
	testenv.Gate(t, "gate-attached")
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
	defer cancel()
	g := newCrashGate(ctx, t)
	rounds := testenv.Scaled(t, crashRounds)
	for round := range rounds {
		signal, transfer := fatalSignals[round%len(fatalSignals)], []string{"--attach", "--attach", "--store"}[round%3]
		t.Setenv("GOTRACEBACK", tracebackLevels[round%len(tracebackLevels)])
		var err error
		g.worker, err = g.launch(g.worker.slot, g.worker.data, "worker")
		g.must(err)
		g.duringJob("--attach", signal, func(device int) {
			g.expectReport(g.worker, signal, "device process failed", func() { g.must(unix.Kill(device, signal)) })
		})
		g.duringJob(transfer, signal, func(int) { g.crash(g.worker, signal) })
		g.crashEngine(signal)
	}
	for i, v := range g.voters {
		g.crash(v, fatalSignals[i])
	}
	g.search()
	fmt.Printf("crashes of %d devices, %[1]d workers, %[1]d engines, their callers and %d voters during hiding jobs; every log, status and file was searched for cells\n",
		rounds, len(g.voters))
}

func newCrashGate(ctx context.Context, t *testing.T) *crashGate {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_CORE, &limit) != nil || unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{Cur: limit.Max, Max: limit.Max}) != nil {
		t.Fatal("cannot allow core dumps")
	}
	t.Cleanup(func() { unix.Setrlimit(unix.RLIMIT_CORE, &limit) })
	g := &crashGate{fleet: newFleet(ctx, t), inputs: t.TempDir(), random: rand.New(rand.NewPCG(1, 2))}
	t.Chdir(g.dir) // A core file would be written here.
	g.user = filepath.Join(g.dir, "user")
	g.must(g.join(g.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), g.user, "user", ""))
	_, err := g.operator.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	g.must(err)
	s, data := g.newSlot("worker"), filepath.Join(g.dir, "worker")
	g.must(g.configure(s, data))
	g.worker, err = g.launch(s, data, "worker", "--join", g.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	g.must(err)
	g.worker.end(unix.SIGTERM)
	g.writeCircuit()
	return g
}

func (g *crashGate) writeCircuit() {
	k := field.KoalaBear
	table := air.Table{
		Name: "marked", Width: markedWidth, MaxDegree: air.NoDegreeHint,
		Nodes:       []air.Node{{Op: air.OpMain}, {Op: air.OpMain, B: 1}, {Op: air.OpSub, A: 0, B: 1}, {Op: air.OpMul, A: 0, B: 2}},
		Constraints: []air.NodeID{3},
	}
	params := fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 100}
	protocol := system.DefaultProtocol(merkle.Keccak, params)
	protocol.Format, protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	circuit := lookup.Pack(&air.Circuit{Field: k, Tables: []air.Table{table}}, []lookup.Rules{{HintRaises: true, Hiding: true}})
	s, err := system.NewCustom(circuit, field.ChallengeExt(k, 4), merkle.Keccak, params, protocol)
	g.must(err)
	statement := definition.EncodeStatement(&verifier.Statement{LogHeights: []int{markedLogRows}, Publics: [][]field.Elem{nil}})
	var traces bytes.Buffer
	g.must(definition.WriteTraces(&traces, []matrix.Matrix{{Width: markedWidth, Values: slices.Repeat([]field.Elem{markedCell}, markedWidth<<markedLogRows)}}))
	g.traces = traces.Bytes()
	for name, b := range map[string][]byte{"circuit": definition.Encode(s), "statement": statement, "traces": g.traces} {
		g.must(os.WriteFile(filepath.Join(g.inputs, name), b, 0o600))
	}

	// This is a request of version 12 in docs/formats/pipe.md.
	const requestFrame, proveAction, threads = 1, 0, 1
	le := binary.LittleEndian
	body := le.AppendUint32(le.AppendUint32(nil, proveAction), threads)
	for _, b := range [][]byte{definition.EncodeBody(s), statement, shapetest.Seed(7)[:]} {
		body = append(le.AppendUint32(body, uint32(len(b))), b...)
	}
	body = append(body, make([]byte, 4+4+16+4+8+4+4+4)...) // the fields after the seed are empty or zero
	g.request = append(le.AppendUint64(le.AppendUint32(nil, requestFrame), uint64(len(body))), body...)
}

// run starts a command with its own log.
func (g *crashGate) run(name string, cmd *exec.Cmd) *instance {
	g.started++
	p, err := g.start(slot{name: name}, filepath.Join(g.dir, fmt.Sprint(name, "-", g.started)), cmd)
	g.must(err)
	return p
}

// duringJob submits a job, and calls crash when a device works on the witness. It then crashes the caller, records the
// job's status, and cancels the job.
func (g *crashGate) duringJob(transfer string, signal syscall.Signal, crash func(device int)) {
	cmd := exec.Command(program(g.t), "submit", "--as", g.user, "--retry", transfer,
		"--circuit", "circuit", "--statement", "statement", "--traces", "traces", "-o", "proof")
	cmd.Dir, cmd.Env = g.inputs, append(os.Environ(), "GOTRACEBACK=system")
	caller := g.run("caller", cmd)
	device := g.awaitWitness(caller, transfer == "--attach")
	if device == 0 { // This test was too slow to see the job.
		g.duringJob(transfer, signal, crash)
		return
	}
	g.varyMoment()
	crash(device)
	caller.end(signal)

	list, err := g.operator.Jobs.List(g.ctx, &rppv1.ListRequest{Tenant: "acme"})
	g.must(err)
	id := list.Jobs[0].Id // the newest job
	status, err := g.operator.Jobs.Get(g.ctx, &rppv1.GetRequest{Id: id})
	g.must(err)
	g.must(os.WriteFile(caller.data+"-status.log", fmt.Appendln(nil, status, list), 0o600))
	g.operator.Jobs.Cancel(g.ctx, &rppv1.CancelRequest{Id: id, Tenant: "acme"}) // The job may have ended.
	poll.True(g.t, "the worker frees the witness", func() bool { return !g.worker.holdsWitness() })
}

// awaitWitness returns the process ID of a device that reads a witness, or 0 if the caller has got its proof.
func (g *crashGate) awaitWitness(caller *instance, attached bool) int {
	for {
		for _, pid := range childrenOf(g.worker.cmd.Process.Pid) {
			// A device maps an attached witness, and reads a stored witness from its pipe.
			var read int
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
			counters, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
			fmt.Sscanf(string(counters), "rchar: %d", &read)
			if witnessMapped.Match(status) || !attached && read >= len(g.traces) {
				return pid
			}
		}
		select {
		case <-time.After(2 * time.Millisecond):
			continue
		case <-g.ctx.Done():
			caller.end(unix.SIGKILL)
		case <-caller.ended:
		}
		if !caller.cmd.ProcessState.Success() {
			g.t.Fatalf("no device got the witness\nthe caller: %s\nthe worker: %s", caller.lastWords(), g.worker.lastWords())
		}
		return 0
	}
}

// varyMoment spreads the crashes over the first stages of a proof, which handle the cells themselves.
func (g *crashGate) varyMoment() { time.Sleep(100 * time.Microsecond << g.random.IntN(10)) }

// crashEngine calls an engine as the Rust crate does, but keeps all of its standard error.
func (g *crashGate) crashEngine(signal syscall.Signal) {
	const version, greetingBytes = 12, 9
	control, itsControl := g.socketPair()
	call, itsCall := g.socketPair()
	cmd := exec.Command(program(g.t), "pipe")
	cmd.Stdin = itsControl
	engine := g.run("engine", cmd)
	itsControl.Close()
	_, err := io.CopyN(io.Discard, control, greetingBytes)
	g.must(err)
	fd, err := unix.MemfdCreate("traces", unix.MFD_CLOEXEC)
	g.must(err)
	traces := os.NewFile(uintptr(fd), "traces")
	defer traces.Close()
	_, err = traces.Write(g.traces)
	g.must(err)
	g.must(unix.Sendmsg(int(control.Fd()), []byte{version}, unix.UnixRights(int(itsCall.Fd()), fd), nil, 0))
	itsCall.Close()
	_, err = call.Write(g.request)
	g.must(err)
	for frames, b := "", make([]byte, 4096); !strings.Contains(frames, string(stark.StagePrepare)); {
		n, err := call.Read(b)
		if frames += string(b[:n]); err != nil {
			g.t.Fatalf("the engine did not begin the proof: %q %s", frames, engine.lastWords())
		}
	}
	g.varyMoment()
	g.crash(engine, signal)
}

func (g *crashGate) socketPair() (a, b *os.File) {
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	g.must(err)
	a, b = os.NewFile(uintptr(fds[0]), "socket"), os.NewFile(uintptr(fds[1]), "socket")
	g.t.Cleanup(func() { a.Close(); b.Close() })
	return a, b
}

func (g *crashGate) crash(p *instance, signal syscall.Signal) {
	g.expectReport(p, signal, "main.main(", func() { p.end(signal) })
	if p.cmd.ProcessState.Sys().(syscall.WaitStatus).CoreDump() {
		g.t.Errorf("%s dumped core", p.name)
	}
}

// expectReport waits until a crash has added the signal's name, a line of source and a further text to a log.
func (g *crashGate) expectReport(p *instance, signal syscall.Signal, text string, crash func()) {
	before, err := os.Stat(p.data + ".log")
	g.must(err)
	crash()
	if !poll.Holds(poll.DefaultLimit, func() bool {
		log, _ := os.ReadFile(p.data + ".log")
		added := string(log[before.Size():])
		return strings.Contains(added, unix.SignalName(signal)) && strings.Contains(added, ".go:") && strings.Contains(added, text)
	}) {
		g.t.Fatalf("%s has no report with %q: %s", p.name, text, p.lastWords())
	}
}

// search looks for the marked cell in every file, and for any stack word or register in the logs and statuses.
func (g *crashGate) search() {
	for _, cell := range []uint32{uint32(markedCell), field.KoalaBear.Uint(markedCell)} {
		// Megabytes of encrypted witnesses can contain four given bytes by chance, so binary forms have two cells.
		pair := uint64(cell)<<32 | uint64(cell)
		for _, form := range [][]byte{
			fmt.Appendf(nil, "%x", cell), fmt.Appendf(nil, "%X", cell), fmt.Append(nil, cell), fmt.Append(nil, pair), fmt.Appendf(nil, "%b", cell),
			binary.LittleEndian.AppendUint64(nil, pair), binary.BigEndian.AppendUint64(nil, pair),
		} {
			if files := g.filesWith(form); len(files) > 0 {
				g.t.Errorf("%q is in %v", form, files)
			}
		}
	}
	logs, err := filepath.Glob(filepath.Join(g.dir, "*.log"))
	g.must(err)
	for _, name := range logs {
		log, err := os.ReadFile(name)
		g.must(err)
		if bytes.Contains(log, []byte("0x")) && machineWord.Match(log) {
			g.t.Errorf("%s has a machine word: %.200s", name, machineWord.Find(log))
		}
	}
}
