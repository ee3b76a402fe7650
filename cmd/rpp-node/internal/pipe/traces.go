package pipe

import (
	"bytes"
	"fmt"

	"golang.org/x/sys/unix"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/definition"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit/custom"
)

// askForTraces waits until the client has filled the shared memory.
func (c *call) askForTraces() error {
	if err := writeFrame(c.socket, frameNeedTraces, nil); err != nil {
		return err
	}
	_, err := readHeader(c.socket, frameTraces, 0)
	return err
}

// readTraces returns the traces of the shared memory, or of the early commitment that has read them.
func (c *call) readTraces(st custom.Statement) (custom.Traces, error) {
	if c.early != nil {
		traces, fits := st.TracesOf(c.early)
		if !fits {
			return nil, fmt.Errorf("%w: the request has another scheme or other tables than its outline", errProtocol)
		}
		return traces, nil
	}
	file, unmap, err := c.openTraces()
	if err != nil {
		return nil, err
	}
	defer unmap()
	if most, err := st.TracesSize(file.Data); err == nil { // Memory that has served a larger call is longer than the traces.
		file.Size = min(file.Size, most)
	}
	return st.ReadTraces(file, c.dev)
}

// openTraces returns the shared memory as a file whose large tables are mapped, and whose other tables are copied.
func (c *call) openTraces() (file definition.TraceFile, unmap func(), err error) {
	if c.mapping != nil {
		return c.mapping.file(), func() {}, nil
	}
	whole, unmap, err := c.mapTraces()
	return definition.TraceFile{Data: bytes.NewReader(whole), Size: int64(len(whole)), Map: func(offset int64, words, capacity int) []uint32 {
		return memory.GetShared(int(c.traces.Fd()), offset, words, capacity)
	}}, unmap, err
}

// returnTraces lets the client reuse the shared memory, if the engine keeps its own buffers too.
func (c *call) returnTraces() {
	switch {
	case !host.MapsSharedTraces || c.LimitBytes != 0 || !c.budget.plentiful():
		return
	case c.mapping != nil:
		if c.origin.gpu == "" {
			return
		}
		c.GPU.keep(c.mapping)
		c.mapping = nil
	case c.hasHidden.Load() || !memory.Unshare():
		return
	}
	_ = writeFrame(c.socket, frameReturned, nil) // it fails only if the client has gone
}

// mapTraces maps the shared memory, because some systems cannot read it. The mapping can outlive the call.
func (c *call) mapTraces() (whole []byte, unmap func(), err error) {
	info, err := c.traces.Stat()
	if err != nil {
		return nil, nil, err
	}
	whole, err = unix.Mmap(int(c.traces.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: the traces cannot be mapped: %w", errProtocol, err)
	}
	return whole, func() { _ = unix.Munmap(whole) }, nil // it fails only for another slice
}
