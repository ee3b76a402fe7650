package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
)

// The peers file lists the addresses through which a worker or a user joined. Some voter answers at each address,
// although the cluster may not know the address: typically it is a load balancer's. See docs/formats/member.md.
const (
	peersFormat   = "rpp-peers-1"
	maxPeersBytes = 64 << 10
)

// EncodePeers returns the content of a peers file with the given addresses.
func EncodePeers(list []string) []byte {
	return []byte(peersFormat + "\n" + strings.Join(list, "\n") + "\n")
}

func decodePeers(b []byte) ([]string, error) {
	lines := strings.Fields(string(bytes.TrimPrefix(b, []byte("\ufeff"))))
	if len(lines) == 0 || lines[0] != peersFormat {
		return nil, fmt.Errorf("the file does not begin with %q", peersFormat)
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

// ReadPeers reads the peers file. It returns no addresses if the file is missing.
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
