// Command release makes the files of a release for one platform, from a program and a folder
// with what belongs to it as 'make install' lays it out: an archive, a Debian package and a
// bill of materials. scripts/build_release.sh builds those, calls it, and signs the result.
//
// The same inputs make the same bytes: files are in order, owned by root, and as old as the
// commit; no other program and no clock has a part in them.
package main

import (
	"debug/buildinfo"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

func main() {
	var r release
	flag.StringVar(&r.version, "version", "", "version of the release")
	flag.StringVar(&r.arch, "arch", "", "GOARCH of the program")
	flag.StringVar(&r.tree, "tree", "", "folder with bin, lib and share, as they lie below the prefix")
	flag.StringVar(&r.out, "out", "", "folder that the files go to")
	epoch := flag.Int64("epoch", 0, "time of every file, in seconds since 1970")
	flag.Parse()
	r.time = time.Unix(*epoch, 0).UTC()
	if r.version == "" || r.arch == "" || r.tree == "" || r.out == "" || *epoch == 0 || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	if err := r.make(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// A release is what is made for one platform.
type release struct {
	version, arch string
	tree, out     string
	time          time.Time
}

// name is what its files begin with.
func (r *release) name() string { return fmt.Sprintf("rpp-node-%s-linux-%s", r.version, r.arch) }

func (r *release) make() error {
	program := filepath.Join(r.tree, "bin", "rpp-node")
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return err
	}
	modules, err := modulesOf(info)
	if err != nil {
		return err
	}
	bill, err := r.bill(program, info, modules)
	if err != nil {
		return err
	}
	files, err := readTree(r.tree)
	if err != nil {
		return err
	}
	files = append(files, file{name: copyrightFile, mode: 0o644, data: copyright(modules)})
	archive, err := r.archive(files)
	if err != nil {
		return err
	}
	deb, err := r.deb(files)
	if err != nil {
		return err
	}
	return errors.Join(
		r.write(r.name()+".cdx.json", bill),
		r.write(r.name()+".tar.gz", archive),
		r.write(fmt.Sprintf("rpp-node_%s_%s.deb", r.version, debianArch(r.arch)), deb),
	)
}

func (r *release) write(name string, data []byte) error {
	return os.WriteFile(filepath.Join(r.out, name), data, 0o644)
}
