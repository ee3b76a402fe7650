//go:build linux

package process

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/prover/air"
	"rpp-node/prover/challenger"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// linkRate is 1 Gbit/s, in bytes a second.
const linkRate = 125e6

// pacedLink forwards TCP connections to one address. Each sends at most linkRate towards that address.
type pacedLink struct {
	address string
	carried atomic.Int64 // bytes towards the address

	mu    sync.Mutex
	ended []transfer // guarded by mu
}

// transfer is what one connection has sent, from its opening to its end.
type transfer struct {
	bytes int64
	took  time.Duration
}

// newLink opens a link. Without a target, it closes every connection, as a NAT gateway would.
func (f *fleet) newLink(target string) *pacedLink {
	port, err := net.Listen("tcp", "127.0.0.1:0")
	f.must(err)
	f.t.Cleanup(func() { port.Close() })
	l := &pacedLink{address: port.Addr().String()}
	go func() {
		for c, err := port.Accept(); err == nil; c, err = port.Accept() {
			if target == "" {
				c.Close()
			} else {
				go l.forward(c, target)
			}
		}
	}()
	return l
}

func (l *pacedLink) forward(from net.Conn, target string) {
	// A link that was idle may catch up for as long as a switch would buffer.
	const block, burst = 256 << 10, 10 * time.Millisecond
	defer from.Close()
	began := time.Now()
	to, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer to.Close()
	go func() {
		io.Copy(from, to)
		from.Close()
	}()
	var total int64
	for free := began; err == nil; time.Sleep(time.Until(free)) {
		var n int64
		n, err = io.CopyN(to, from, block)
		total += n
		l.carried.Add(n)
		if idle := time.Now().Add(-burst); free.Before(idle) {
			free = idle
		}
		free = free.Add(time.Duration(float64(n) / linkRate * float64(time.Second)))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = append(l.ended, transfer{total, time.Since(began)})
}

// transfers lists the connections that have ended after at least so many bytes.
func (l *pacedLink) transfers(least int64) []transfer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.ended), func(t transfer) bool { return t.bytes < least })
}

// noiseCircuit is a cheap circuit whose trace does not compress: the second column is the square of the first, and
// the other columns are random.
type noiseCircuit struct {
	logRows    int
	definition []byte
	traces     *os.File // a memory file, so that the trace is on no disk at all
	size       int64
	// marker is in every third row. In all rows it would be in the proof too, because a constant column extends to itself.
	marker []byte
}

// noiseWidth gives 2^22 rows a size of 4.03 GB.
const noiseWidth = 240

func (f *fleet) newNoiseCircuit(logRows int) *noiseCircuit {
	k := field.KoalaBear
	table := air.Table{
		Name: "noise", Width: noiseWidth, Packed: true, MaxDegree: air.NoDegreeHint,
		Nodes:       []air.Node{{Op: air.OpMain}, {Op: air.OpMain, B: 1}, {Op: air.OpMul, A: 0, B: 0}, {Op: air.OpSub, A: 1, B: 2}},
		Constraints: []air.NodeID{3},
	}
	params := fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 100}
	s, err := system.NewCustom(&air.Circuit{Field: k, Tables: []air.Table{table}}, field.ChallengeExt(k, 4), merkle.Keccak, params,
		system.DefaultProtocol(merkle.Keccak, params))
	f.must(err)

	trace := matrix.Matrix{Width: noiseWidth, Values: make([]field.Elem, noiseWidth<<logRows)}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range trace.Values {
		trace.Values[i] = k.FromUint(uint64(random.Uint32()))
	}
	marker := slices.Clone(trace.Row(0)[2:6])
	for i := range 1 << logRows {
		row := trace.Row(i)
		if row[1] = k.Mul(row[0], row[0]); i%3 == 0 {
			copy(row[2:], marker)
		}
	}
	fd, err := unix.MemfdCreate("traces", unix.MFD_CLOEXEC)
	f.must(err)
	c := &noiseCircuit{
		logRows: logRows, definition: definition.Encode(s), traces: os.NewFile(uintptr(fd), "traces"),
		size: definition.TracesBytes(s, []int{logRows}), marker: field.Bytes(marker),
	}
	f.t.Cleanup(func() { c.traces.Close() })
	f.must(definition.WriteTraces(c.traces, []matrix.Matrix{trace}))
	return c
}

// statement returns another valid statement for each number.
func (c *noiseCircuit) statement(number int) []byte {
	return definition.EncodeStatement(&verifier.Statement{
		LogHeights: []int{c.logRows}, Publics: [][]field.Elem{nil},
		Start: challenger.State{Input: binary.LittleEndian.AppendUint32(nil, uint32(number))},
	})
}

func (p *instance) proc(name string) string {
	return fmt.Sprintf("/proc/%d/%s", p.cmd.Process.Pid, name)
}

// figure reads a number from a file below /proc that has a name and a number in each line.
func (f *fleet) figure(p *instance, file, name string) (n int64) {
	b, err := os.ReadFile(p.proc(file))
	f.must(err)
	_, rest, _ := strings.Cut(string(b), "\n"+name+":")
	_, err = fmt.Sscan(rest, &n)
	f.must(err)
	return n
}

// watchVoters returns a function that reports the most by which a voter's resident memory has grown at any moment
// since, and the most that a voter has written to its disk.
func (f *fleet) watchVoters() func() (grown, written int64) {
	var resident, wrote []int64
	for _, v := range f.voters {
		f.must(os.WriteFile(v.proc("clear_refs"), []byte("5"), 0)) // resets the peak
		resident, wrote = append(resident, f.figure(v, "status", "VmRSS")), append(wrote, f.figure(v, "io", "write_bytes"))
	}
	return func() (grown, written int64) {
		for i, v := range f.voters {
			grown = max(grown, (f.figure(v, "status", "VmHWM")-resident[i])<<10)
			written = max(written, f.figure(v, "io", "write_bytes")-wrote[i])
		}
		return grown, written
	}
}

// filesWith lists the files of all nodes and callers that contain some bytes. The list includes their logs.
func (f *fleet) filesWith(marker []byte) (names []string) {
	f.must(filepath.WalkDir(f.dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil // A running node deletes files.
		}
		if b, _ := os.ReadFile(name); bytes.Contains(b, marker) {
			names = append(names, name)
		}
		return nil
	}))
	return names
}

// holdsWitness reports whether a worker has the memory file of a witness open.
func (p *instance) holdsWitness() bool {
	descriptors, _ := filepath.Glob(p.proc("fd/*"))
	return slices.ContainsFunc(descriptors, func(d string) bool {
		target, _ := os.Readlink(d)
		return strings.Contains(target, "memfd:rpp-witness")
	})
}
