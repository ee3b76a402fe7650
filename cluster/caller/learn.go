package caller

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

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
		l.learn(resp.Header.Get(transport.VotersHeader), r.URL.Host)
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
		voters = hosts.Union(voters, []string{from})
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
	m, err := datadir.ReadMembership(disk, dir)
	if err != nil || m.Cluster != cluster {
		return err
	}
	m.Voters = voters
	return m.Write(disk, dir)
}
