package opencl

import (
	"cmp"
	"fmt"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

type session struct {
	device, context, queue handle
	programs, kernels      []handle
}

// Open opens a device by its place in List.
func Open(index int) (driver.Driver, error) {
	d := &session{device: devices()[index]}
	var s status
	if d.context = cl.context(nil, 1, &d.device, nil, nil, &s); s != 0 {
		return nil, s.err("creating a context")
	}
	if d.queue = cl.queue(d.context, d.device, 0, &s); s != 0 {
		cl.releaseContext(d.context)
		return nil, s.err("creating a command queue")
	}
	return d, nil
}

func (d *session) Build(name, text string) (driver.Program, error) {
	var s status
	first, length := unsafe.StringData(text), len(text)
	p := cl.program(d.context, 1, &first, &length, &s)
	if s != 0 {
		return 0, s.err("reading " + name)
	}
	d.programs = append(d.programs, p)
	if err := cl.build(p, 1, &d.device, "-cl-std=CL1.2 -w", nil, nil).err("compiling " + name); err != nil {
		log := make([]byte, 1<<20)
		cl.buildInfo(p, d.device, buildLog, len(log), &log[0], nil)
		return 0, fmt.Errorf("%w: %.600q", err, driver.Text(log))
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

func (d *session) Free(b driver.Buffer) error {
	return cmp.Or(cl.finish(d.queue), cl.releaseBuffer(handle(b))).err("freeing")
}

func (d *session) Upload(dst driver.Buffer, src []uint32) error {
	return cl.write(d.queue, handle(dst), blocking, 0, 4*len(src), &src[0], 0, nil, nil).err("uploading")
}

func (d *session) Download(dst []uint32, src driver.Buffer, from int) error {
	return cl.read(d.queue, handle(src), blocking, 4*from, 4*len(dst), &dst[0], 0, nil, nil).err("downloading")
}

func (d *session) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	for i := range args {
		if s := cl.setArg(handle(k), uint32(i), args[i].Bytes, &args[i].Value); s != 0 {
			return s.err(fmt.Sprint("setting argument ", i))
		}
	}
	return cl.launch(d.queue, handle(k), 2, nil, &[2]int{groups * source.Group, columns}, &[2]int{source.Group, 1}, 0, nil, nil).err("launching")
}

func (d *session) Close() error {
	s := cl.finish(d.queue)
	for _, k := range d.kernels {
		s = cmp.Or(s, cl.releaseKernel(k))
	}
	for _, p := range d.programs {
		s = cmp.Or(s, cl.releaseProgram(p))
	}
	return cmp.Or(s, cl.releaseQueue(d.queue), cl.releaseContext(d.context)).err("closing")
}
