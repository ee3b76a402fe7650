package caller

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/state/fsm"
)

// learningVoters is the transport for a user's calls. It calls changed whenever an answer lists voters that differ
// from the known voters.
type learningVoters struct {
	http.RoundTripper
	changed func(voters []string) // called under mu
	store   func(voters []string) // follows changed, unless the voters come from the directory
	peers   []string              // the addresses through which the user joined
	// followRecovered accepts the voters of a recovered cluster at an unknown address. Otherwise ignored is called, if it is set.
	followRecovered bool
	ignored         func(address string)

	mu     sync.Mutex
	known  []string // guarded by mu
	stored []string // guarded by mu; the voters that were last read from the directory
}

// RoundTrip sends a request, and reads the list of voters from the answer.
func (l *learningVoters) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if err != nil {
		return resp, err
	}
	header := resp.Header.Get(transport.VotersHeader)
	if resp.Header.Get(transport.RecoveredHeader) == "" || l.followRecovered || l.knowsAny(r.URL.Host, header) {
		l.learn(header, r.URL.Host)
	} else if l.ignored != nil {
		l.ignored(r.URL.Host)
	}
	return resp, nil
}

// knowsAny reports whether the user already calls the address of an answer, or one of the voters in its header.
func (l *learningVoters) knowsAny(from, header string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	answering := append(strings.SplitN(header, ",", fsm.MaxVoters+1), from)
	return slices.ContainsFunc(slices.Concat(l.known, l.peers), func(a string) bool { return slices.Contains(answering, a) })
}

// learn processes the header of an answer that came from an address. That address stays in the list even if the
// cluster knows the voter by another address, because it evidently works.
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
		voters = hosts.Union(voters, []string{from})
	}
	if !slices.Equal(slices.Sorted(slices.Values(voters)), slices.Sorted(slices.Values(l.known))) {
		l.known = voters
		l.changed(voters)
		l.store(voters)
	}
}

// followStored takes the voters in the directory if they have changed there, as after a move to a recovered cluster.
func (l *learningVoters) followStored(voters []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(voters) > 0 && !slices.Equal(voters, l.stored) {
		l.known, l.stored = voters, voters
		l.changed(voters)
	}
}

// maxAddressBytes is the length of the longest host name with a port.
const maxAddressBytes = 253 + len(":65535")

// CloseIdleConnections forwards the call of http.Client to the wrapped transport.
func (l *learningVoters) CloseIdleConnections() {
	if c, ok := l.RoundTripper.(interface{ CloseIdleConnections() }); ok {
		c.CloseIdleConnections()
	}
}

// storeVoters writes the voters into a user's directory. The file is read again first, because the directory may
// have been given to another cluster since the caller opened it.
func storeVoters(disk identity.FS, dir, cluster string, voters []string) error {
	m, err := datadir.ReadMembership(disk, dir)
	if err != nil || m.Cluster != cluster {
		return err
	}
	m.Voters = voters
	return m.Write(disk, dir)
}
