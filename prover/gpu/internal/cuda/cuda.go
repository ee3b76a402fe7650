package cuda

import (
	"cmp"
	"embed"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

//go:embed ptx
var compiled embed.FS

// ptx is what the generator has made of a text.
func ptx(name, text string) (string, error) {
	b, err := compiled.ReadFile("ptx/" + name + ".ptx")
	if err == nil && !strings.HasPrefix(string(b), source.Stamp(text)) {
		err = fmt.Errorf("%s.ptx was generated from different source code; run 'make generate'", name)
	}
	return string(b), err
}

// session is an open device. The sessions of one GPU share its primary context, but nothing else.
type session struct {
	device        int32
	context       handle
	compute, copy handle     // streams; the second has only the uploads that overlap
	event         handle     // by which one stream waits for the other
	mu            sync.Mutex // guards programs against concurrent calls of Build
	programs      []driver.Program
	timing        bool
	spans         []span // since the last call of Timings
}

// Open opens a device by its place in List.
func Open(index int) (driver.Driver, error) {
	d := new(session)
	if err := cu.device(&d.device, int32(index)).err("finding the device"); err != nil {
		return nil, err
	}
	if err := cu.setFlags(d.device, scheduleBlocking).err("configuring the context"); err != nil {
		return nil, err
	}
	if err := cu.retain(&d.context, d.device).err("creating a context"); err != nil {
		return nil, err
	}
	err := d.do("creating streams", func() status {
		return cmp.Or(cu.newStream(&d.compute, streamNonBlocking), cu.newStream(&d.copy, streamNonBlocking), cu.newEvent(&d.event, eventUntimed))
	})
	if err != nil {
		return nil, cmp.Or(err, d.Close())
	}
	return d, nil
}

// do calls the library in the session's context, which is a property of the thread.
func (d *session) do(doing string, call func() status) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if s := cu.setCurrent(d.context); s != 0 {
		return s.err(doing)
	}
	return call().err(doing)
}

func (d *session) Build(name, text string) (p driver.Program, err error) {
	image, err := ptx(name, text)
	if err != nil {
		return 0, err
	}
	log := make([]byte, 1<<12)
	err = d.do("loading "+name, func() status {
		return cu.load(&p, image, 2, &[2]int32{optionLog, optionLogBytes}, &errorLog{&log[0], uintptr(len(log))})
	})
	if err != nil {
		return 0, driver.Explain(err, log)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.programs = append(d.programs, p)
	return p, nil
}

func (d *session) Kernel(p driver.Program, name string) (k driver.Kernel, err error) {
	err = d.do("finding kernel "+name, func() status { return cu.function(&k, p, name) })
	return k, err
}

func (d *session) Alloc(words int) (b driver.Buffer, err error) {
	err = d.do("allocating", func() status { return cu.alloc(&b, 4*words) })
	return b, err
}

func (d *session) Free(b driver.Buffer) error {
	return d.do("freeing", func() status { return cu.free(b) })
}

func (d *session) Available() (free int64, err error) {
	var total int64
	err = d.do("asking for the free memory", func() status { return cu.available(&free, &total) })
	return free, err
}

func (d *session) Pin(words int) ([]uint32, error) {
	var host *uint32
	if err := d.do("allocating pinned memory", func() status { return cu.pin(&host, 4*words, 0) }); err != nil {
		return nil, err
	}
	return unsafe.Slice(host, words), nil
}

func (d *session) Unpin(pinned []uint32) error {
	return d.do("freeing pinned memory", func() status { return cu.unpin(&pinned[0]) })
}

func (d *session) Register(words []uint32) error {
	return d.do("pinning memory", func() status { return cu.register(&words[0], 4*len(words), 0) })
}

func (d *session) Unregister(words []uint32) error {
	return d.do("unpinning memory", func() status { return cu.unregister(&words[0]) })
}

func (d *session) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	dst += driver.Buffer(4 * at)
	if !overlap {
		return d.queue("uploading", func() status { return cu.upload(dst, &pinned[0], 4*len(pinned), d.compute) })
	}
	return d.overlap(func() status { return cu.upload(dst, &pinned[0], 4*len(pinned), d.copy) })
}

func (d *session) UploadRows(dst driver.Buffer, registered []uint32, height, width, stride int) error {
	rows := &rowCopy{
		from:       rowPlace{memory: memoryHost, host: &registered[0], pitchBytes: uintptr(4 * stride)},
		to:         rowPlace{memory: memoryDevice, device: dst, pitchBytes: uintptr(4 * width)},
		widthBytes: uintptr(4 * width), height: uintptr(height),
	}
	return d.overlap(func() status { return cu.copyRows(rows, d.copy) })
}

// overlap queues an upload on the copy stream, and makes the later kernels wait for it.
func (d *session) overlap(upload func() status) error {
	return d.do("uploading", func() status {
		// A stream waits for the record that is the latest at the time of the call, so one event is enough.
		s := cmp.Or(upload(), cu.record(d.event, d.copy), cu.await(d.compute, d.event, 0))
		if s != 0 {
			cu.synchronize(d.copy) // Wait might not cover this copy
		}
		return s
	})
}

func (d *session) Fence() error {
	return d.do("ordering the uploads", func() status { return cmp.Or(cu.record(d.event, d.compute), cu.await(d.copy, d.event, 0)) })
}

func (d *session) Download(pinned []uint32, src driver.Buffer, at int) error {
	return d.queue("downloading", func() status { return cu.download(&pinned[0], src+driver.Buffer(4*at), 4*len(pinned), d.compute) })
}

func (d *session) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	values := make([]*uint64, len(args))
	for i := range args {
		values[i] = &args[i].Value
	}
	return d.queue("launching", func() status {
		return cu.launch(k, uint32(groups), uint32(columns), 1, source.Group, 1, 1, 0, d.compute, &values[0], nil)
	})
}

// Flush does nothing, because CUDA on Linux begins work as soon as it is queued.
func (d *session) Flush() error { return nil }

func (d *session) Wait() error {
	return d.do("waiting for the GPU", func() status { return cu.synchronize(d.compute) })
}

func (d *session) WaitUploads() error {
	return d.do("waiting for the uploads", func() status { return cu.synchronize(d.copy) })
}

func (d *session) Close() error {
	err := d.do("closing", func() (s status) {
		for _, p := range d.programs {
			s = cmp.Or(s, cu.unload(p))
		}
		for _, p := range d.spans {
			s = cmp.Or(s, p.destroy())
		}
		if d.event != 0 {
			s = cmp.Or(s, cu.destroyEvent(d.event))
		}
		for _, stream := range []handle{d.compute, d.copy} {
			if stream != 0 {
				s = cmp.Or(s, cu.destroyStream(stream))
			}
		}
		return s
	})
	return cmp.Or(err, cu.release(d.device).err("closing"))
}
