package node

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// An entrance is an address at which some voter answers, although the cluster may not know
// that address: typically a load balancer's. A worker or a person keeps the entrances that it
// joined through in a file: docs/formats/member.md.
const (
	entrancesFormat   = "rpp-peers-1"
	maxEntrancesBytes = 64 << 10
)

func encodeEntrances(list []string) []byte {
	return []byte(entrancesFormat + "\n" + strings.Join(list, "\n") + "\n")
}

func decodeEntrances(b []byte) ([]string, error) {
	lines := strings.Fields(string(bytes.TrimPrefix(b, []byte("\ufeff"))))
	if len(lines) == 0 || lines[0] != entrancesFormat {
		return nil, fmt.Errorf("it does not begin with %q", entrancesFormat)
	}
	var list addresses
	for _, line := range lines[1:] {
		a, err := hosts.Address(line, false)
		if err != nil {
			return nil, err
		}
		list.add(a)
	}
	return list, nil
}

// readEntrances returns no addresses if the directory has no such file.
func readEntrances(disk identity.FS, l layout) ([]string, error) {
	b, _, err := disk.Read(l.entrances(), maxEntrancesBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	list, err := decodeEntrances(b)
	if err != nil {
		return nil, fault.New(fault.CodeIdentityFile, "%s: %w; correct the file or delete it", l.entrances(), err)
	}
	return list, nil
}

// relays adds a worker's stored entrances to its peers, and returns the addresses through
// which it reaches voters that it cannot dial. Voters have to reach each other directly.
func (n *Node) relays() ([]string, error) {
	if n.role != identity.Worker {
		return nil, nil
	}
	stored, err := readEntrances(n.cfg.Disk, n.dir)
	n.cfg.Peers = union(n.cfg.Peers, stored)
	return n.cfg.Peers, err
}

// relay is how a voter passes connections on to the other voters; a worker has none.
func (n *Node) relay() *transport.Relay {
	if n.role != identity.Voter {
		return nil
	}
	return &transport.Relay{Dial: n.cfg.Dial, Target: func(address string) (voter, self bool) {
		return slices.Contains(n.votingAddresses(), address), address == n.apiAddressOf(n.id)
	}}
}

// union lists the addresses of all lists in order, without repetition.
func union(lists ...[]string) []string {
	var all addresses
	for _, a := range slices.Concat(lists...) {
		all.add(a)
	}
	return all
}
