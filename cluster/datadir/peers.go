package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
)

// An entrance is an address at which some voter answers, although the cluster may not know
// that address: typically a load balancer's. A worker or a person keeps the entrances that it
// joined through in a file: docs/formats/member.md.
const (
	peersFormat   = "rpp-peers-1"
	maxPeersBytes = 64 << 10
)

func EncodePeers(list []string) []byte {
	return []byte(peersFormat + "\n" + strings.Join(list, "\n") + "\n")
}

func decodePeers(b []byte) ([]string, error) {
	lines := strings.Fields(string(bytes.TrimPrefix(b, []byte("\ufeff"))))
	if len(lines) == 0 || lines[0] != peersFormat {
		return nil, fmt.Errorf("it does not begin with %q", peersFormat)
	}
	var list hosts.List
	for _, line := range lines[1:] {
		a, err := hosts.Address(line, false)
		if err != nil {
			return nil, err
		}
		list.Add(a)
	}
	return list, nil
}

// ReadPeers returns no addresses if the directory has no such file.
func ReadPeers(disk identity.FS, l Dir) ([]string, error) {
	b, _, err := disk.Read(l.PeersFile(), maxPeersBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	list, err := decodePeers(b)
	if err != nil {
		return nil, fault.New(fault.CodeIdentityFile, "%s: %w; correct the file or delete it", l.PeersFile(), err)
	}
	return list, nil
}
