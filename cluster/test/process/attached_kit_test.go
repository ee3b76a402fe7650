//go:build linux

package process

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// linkRate is 1 Gbit/s, in bytes a second.
const linkRate = 125e6

// pacedLink forwards TCP connections to one address. Each sends at most linkRate towards that address.
type pacedLink struct {
	address string
	carried atomic.Int64 // bytes towards the address

	mu    sync.Mutex
	ended []int64 // the bytes that each closed connection has sent; guarded by mu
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
	l.ended = append(l.ended, total)
}

// transfers lists the sizes of the connections that have ended after at least so many bytes.
func (l *pacedLink) transfers(least int64) []int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(l.ended), func(sent int64) bool { return sent < least })
}

func (p *instance) proc(name string) string {
	return fmt.Sprintf("/proc/%d/%s", p.cmd.Process.Pid, name)
}

// figure reads a number from a file below /proc that has a name and a number in each line.
func (f *fleet) figure(p *instance, file, name string) int64 {
	n, err := procFigure(p.proc(file), name)
	f.must(err)
	return n
}

func procFigure(file, name string) (n int64, err error) {
	b, err := os.ReadFile(file)
	if err == nil {
		_, rest, _ := strings.Cut(string(b), "\n"+name+":")
		_, err = fmt.Sscan(rest, &n)
	}
	return n, err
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
