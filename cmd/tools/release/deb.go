package main

import (
	"bytes"
	"crypto/md5"
	_ "embed"
	"fmt"
	"path"
	"slices"
	"strings"
)

// Scripts that dpkg runs as root.
var (
	//go:embed debian/postinst
	postInstall []byte
	//go:embed debian/prerm
	preRemove []byte
	//go:embed debian/postrm
	postRemove []byte
)

// debianArch is Debian's name of a GOARCH; for those that are released it is the same.
func debianArch(goarch string) string { return goarch }

// control describes the package. The program needs nothing; its first start needs a user.
const control = `Package: rpp-node
Version: %s
Architecture: %s
Maintainer: rpp-node maintainers <maintainers@rpp-node.invalid>
Installed-Size: %d
Depends: libc6, passwd
Recommends: ca-certificates
Section: net
Priority: optional
Description: distributed Plonky3 proving cluster
 Voters, workers and the command line that operates them. Proofs are those of
 Plonky3, bit for bit. The proofs of the built-in families are succinct, not
 hiding.
`

// deb makes a Debian package: an ar archive of a version and two tarballs.
func (r *release) deb(files []file) ([]byte, error) {
	files, err := r.debianFiles(files)
	if err != nil {
		return nil, err
	}
	size := 0
	var sums bytes.Buffer
	installed := make([]file, 0, len(files))
	for _, f := range files {
		f.name = path.Join("usr", f.name)
		size += (len(f.data) + 1023) / 1024
		installed = append(installed, f)
	}
	slices.SortFunc(installed, func(a, b file) int { return strings.Compare(a.name, b.name) })
	for _, f := range installed {
		fmt.Fprintf(&sums, "%x  %s\n", md5.Sum(f.data), f.name)
	}
	about, err := tarball([]file{
		{"control", 0o644, fmt.Appendf(nil, control, r.version, debianArch(r.arch), size)},
		{"md5sums", 0o644, sums.Bytes()},
		{"postinst", 0o755, postInstall}, {"postrm", 0o755, postRemove}, {"prerm", 0o755, preRemove},
	}, "./", r.time)
	if err != nil {
		return nil, err
	}
	data, err := tarball(installed, "./", r.time)
	if err != nil {
		return nil, err
	}
	deb := bytes.NewBufferString("!<arch>\n")
	for _, m := range []file{{"debian-binary", 0o644, []byte("2.0\n")}, {"control.tar.gz", 0o644, about}, {"data.tar.gz", 0o644, data}} {
		fmt.Fprintf(deb, "%-16s%-12d%-6d%-6d%-8o%-10d`\n", m.name, r.time.Unix(), 0, 0, 0o100000|m.mode, len(m.data))
		deb.Write(m.data)
		if len(m.data)%2 == 1 {
			deb.WriteByte('\n')
		}
	}
	return deb.Bytes(), nil
}
