package cuda

import (
	"cmp"
	"embed"
	"fmt"
	"runtime"
	"strings"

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

type session struct {
	device  int32
	context handle
}

// Open opens a device by its place in List.
func Open(index int) (driver.Driver, error) {
	d := new(session)
	if err := cu.device(&d.device, int32(index)).err("finding the device"); err != nil {
		return nil, err
	}
	return d, cu.retain(&d.context, d.device).err("creating a context")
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
	if err == nil {
		err = d.do("loading "+name, func() status { return cu.load(&p, image) })
	}
	return p, err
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
	return d.do("freeing", func() status { return cmp.Or(cu.synchronize(), cu.free(b)) })
}

func (d *session) Upload(dst driver.Buffer, src []uint32) error {
	return d.do("uploading", func() status { return cu.upload(dst, &src[0], 4*len(src)) })
}

func (d *session) Download(dst []uint32, src driver.Buffer, from int) error {
	return d.do("downloading", func() status { return cu.download(&dst[0], src+driver.Buffer(4*from), 4*len(dst)) })
}

func (d *session) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	values := make([]*uint64, len(args))
	for i := range args {
		values[i] = &args[i].Value
	}
	return d.do("launching", func() status {
		return cu.launch(k, uint32(groups), uint32(columns), 1, source.Group, 1, 1, 0, 0, &values[0], nil)
	})
}

func (d *session) Close() error { return cu.release(d.device).err("closing") }
