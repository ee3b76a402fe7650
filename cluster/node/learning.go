package node

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// headerVoters lists the API addresses of the voters, separated by commas, in a voter's
// answers to people. Clients store the list, so they follow the cluster as voters are replaced.
const headerVoters = "Rpp-Voters"

// votingAddresses lists the API addresses of the voters in Raft's configuration.
func (n *Node) votingAddresses() []string {
	var list addresses
	n.machine.View(func(s *fsm.State) {
		for _, id := range s.Voters() {
			list.add(s.APIAddress(id))
		}
	})
	return list
}

// tellVoters sets headerVoters, unless this node's knowledge may be out of date.
func (n *Node) tellVoters(w http.ResponseWriter, r *http.Request) {
	caller := transport.PeerOf(r.Context())
	if n.machine == nil || caller.Role == identity.Anonymous || caller.Role.Node() {
		return
	}
	if leader, _ := n.leaderAddress(); leader != "" && n.read.Load() {
		w.Header().Set(headerVoters, strings.Join(n.votingAddresses(), ","))
	}
}

// learningVoters carries a person's calls, and passes on the voters that the answers name
// whenever they differ from the known ones.
type learningVoters struct {
	http.RoundTripper
	changed func(voters []string) // called under mu

	mu    sync.Mutex
	known []string // guarded by mu
}

func (l *learningVoters) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if err == nil {
		l.learn(resp.Header.Get(headerVoters), r.URL.Host)
	}
	return resp, err
}

// learn takes in the header of an answer that came from an address. That address stays known
// even if the cluster calls the voter by another one, because it evidently works.
func (l *learningVoters) learn(header, from string) {
	voters := strings.SplitN(header, ",", fsm.MaxVoters+1)
	if len(voters) > fsm.MaxVoters {
		return
	}
	for _, a := range voters {
		if _, err := hosts.Address(a, false); err != nil || len(a) > maxAddressBytes {
			return
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.Contains(l.known, from) {
		voters = union(voters, []string{from})
	}
	if !slices.Equal(slices.Sorted(slices.Values(voters)), slices.Sorted(slices.Values(l.known))) {
		l.known = voters
		l.changed(voters)
	}
}

// maxAddressBytes is the length of the longest host name with a port.
const maxAddressBytes = 253 + len(":65535")

// CloseIdleConnections is what http.Client calls.
func (l *learningVoters) CloseIdleConnections() {
	if c, ok := l.RoundTripper.(interface{ CloseIdleConnections() }); ok {
		c.CloseIdleConnections()
	}
}

// storeVoters writes the voters into a person's directory. The file is read again first,
// because the directory may have been given to another cluster since the caller opened it.
func storeVoters(disk identity.FS, dir, cluster string, voters []string) error {
	m, err := ReadMembership(disk, dir)
	if err != nil || m.Cluster != cluster {
		return err
	}
	m.Voters = voters
	return m.write(disk, dir)
}
