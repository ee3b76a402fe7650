package opencl

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"sync"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

// session is an open device, with a context of its own.
type session struct {
	device, context   handle
	queue, copy       handle     // the second has only the uploads that overlap
	mu                sync.Mutex // guards programs against concurrent calls of Build
	programs, kernels []handle
	pinned            map[*uint32]handle // buffers in host memory, by where they are mapped
	timing            bool
	events            []handle // of the timed commands since the last call of Timings
}

// Open opens a device by its place in List.
func Open(index int) (driver.Driver, error) {
	d := &session{device: devices()[index], pinned: map[*uint32]handle{}}
	var s status
	if d.context = cl.context(nil, 1, &d.device, nil, nil, &s); s != 0 {
		return nil, s.err("creating a context")
	}
	if d.queue = cl.queue(d.context, d.device, 0, &s); s == 0 {
		if d.copy = cl.queue(d.context, d.device, 0, &s); s == 0 {
			return d, nil
		}
		cl.releaseQueue(d.queue)
	}
	cl.releaseContext(d.context)
	return nil, s.err("creating a command queue")
}

func (d *session) Build(name, text string) (driver.Program, error) {
	var s status
	first, length := unsafe.StringData(text), len(text)
	p := cl.program(d.context, 1, &first, &length, &s)
	if s != 0 {
		return 0, s.err("reading " + name)
	}
	d.mu.Lock()
	d.programs = append(d.programs, p)
	d.mu.Unlock()
	if err := cl.build(p, 1, &d.device, "-cl-std=CL1.2 -w", nil, nil).err("compiling " + name); err != nil {
		log := make([]byte, 1<<20)
		cl.buildInfo(p, d.device, buildLog, len(log), &log[0], nil)
		return 0, driver.Explain(err, log)
	}
	return driver.Program(p), nil
}

func (d *session) Kernel(p driver.Program, name string) (driver.Kernel, error) {
	var s status
	k := cl.kernel(handle(p), name, &s)
	if s == 0 {
		d.kernels = append(d.kernels, k)
	}
	return driver.Kernel(k), s.err("finding kernel " + name)
}

func (d *session) Alloc(words int) (driver.Buffer, error) {
	var s status
	b := cl.buffer(d.context, readWrite, 4*words, nil, &s)
	return driver.Buffer(b), s.err("allocating")
}

func (d *session) Free(b driver.Buffer) error { return cl.releaseBuffer(handle(b)).err("freeing") }

// Available gives no bound, because OpenCL 1.2 cannot say how much memory is free.
func (d *session) Available() (int64, error) { return math.MaxInt64, nil }

// Pin maps a buffer that lies in host memory. That is how vendors let a program ask for pinned memory.
func (d *session) Pin(words int) ([]uint32, error) {
	var s status
	b := cl.buffer(d.context, readWrite|onHost, 4*words, nil, &s)
	if s != 0 {
		return nil, s.err("allocating pinned memory")
	}
	host := (*uint32)(cl.mapBuffer(d.copy, b, blocking, mapReadWrite, 0, 4*words, 0, nil, nil, &s))
	if s != 0 {
		cl.releaseBuffer(b)
		return nil, s.err("mapping pinned memory")
	}
	d.pinned[host] = b
	return unsafe.Slice(host, words), nil
}

func (d *session) Unpin(pinned []uint32) error {
	b := d.pinned[&pinned[0]]
	delete(d.pinned, &pinned[0])
	return cmp.Or(cl.unmap(d.copy, b, &pinned[0], 0, nil, nil), cl.finish(d.copy), cl.releaseBuffer(b)).err("freeing pinned memory")
}

// OpenCL cannot pin the caller's memory. A buffer over that memory may be a copy, which would miss later changes.
func (d *session) Register([]uint32) error   { return errors.ErrUnsupported }
func (d *session) Unregister([]uint32) error { return errors.ErrUnsupported }

func (d *session) UploadRows(driver.Buffer, []uint32, int, int, int) error {
	return errors.ErrUnsupported
}

func (d *session) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	if !overlap {
		return d.enqueue("uploading", func(event *handle) status {
			return cl.write(d.queue, handle(dst), nonBlocking, 4*at, 4*len(pinned), &pinned[0], 0, nil, event)
		})
	}
	var copied handle
	s := cl.write(d.copy, handle(dst), nonBlocking, 4*at, 4*len(pinned), &pinned[0], 0, nil, &copied)
	if s == 0 { // another queue may wait only for an event that has been flushed
		s = cmp.Or(cl.flush(d.copy), cl.barrier(d.queue, 1, &copied, nil), cl.releaseEvent(copied))
	}
	if s != 0 {
		cl.finish(d.copy) // Wait might not cover this copy
	}
	return s.err("uploading")
}

func (d *session) Fence() error {
	var reached handle
	s := cl.barrier(d.queue, 0, nil, &reached)
	if s == 0 {
		s = cmp.Or(cl.flush(d.queue), cl.barrier(d.copy, 1, &reached, nil), cl.releaseEvent(reached))
	}
	return s.err("ordering the uploads")
}

func (d *session) Download(pinned []uint32, src driver.Buffer, at int) error {
	return d.enqueue("downloading", func(event *handle) status {
		return cl.read(d.queue, handle(src), nonBlocking, 4*at, 4*len(pinned), &pinned[0], 0, nil, event)
	})
}

func (d *session) Flush() error { return cl.flush(d.queue).err("starting the queued work") }

func (d *session) Wait() error { return cl.finish(d.queue).err("waiting for the GPU") }

func (d *session) WaitUploads() error { return cl.finish(d.copy).err("waiting for the uploads") }

func (d *session) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	for i := range args {
		if s := cl.setArg(handle(k), uint32(i), args[i].Bytes, &args[i].Value); s != 0 {
			return s.err(fmt.Sprint("setting argument ", i))
		}
	}
	return d.enqueue("launching", func(event *handle) status {
		return cl.launch(d.queue, handle(k), 2, nil, &[2]int{groups * source.Group, columns}, &[2]int{source.Group, 1}, 0, nil, event)
	})
}

func (d *session) Close() error {
	s := cl.finish(d.queue)
	for _, event := range d.events {
		s = cmp.Or(s, cl.releaseEvent(event))
	}
	for _, k := range d.kernels {
		s = cmp.Or(s, cl.releaseKernel(k))
	}
	for _, p := range d.programs {
		s = cmp.Or(s, cl.releaseProgram(p))
	}
	return cmp.Or(s, cl.releaseQueue(d.queue), cl.releaseQueue(d.copy), cl.releaseContext(d.context)).err("closing")
}
