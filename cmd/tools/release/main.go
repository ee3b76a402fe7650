// Command release creates the release files for one platform: an archive, a Debian package and a
// software bill of materials. Its input is a directory that contains the program and its supporting
// files, in the layout of 'make install'. scripts/build_release.sh builds that directory, runs this
// command, and signs the result.
//
// The output is reproducible: files are sorted, owned by root, and have the timestamp of the
// commit. The output does not depend on the clock or on an external archiving program.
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
	flag.StringVar(&r.tree, "tree", "", "directory that contains bin, lib and share, as installed below the prefix")
	flag.StringVar(&r.out, "out", "", "directory to write the release files to")
	epoch := flag.Int64("epoch", 0, "modification time of every file, in seconds since 1970")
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
