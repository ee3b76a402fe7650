package transport

import "rpp-node/cluster/identity"

// Connected lists the identities of a role that have a connection open.
func (l *Listener) Connected(role identity.Role) (list []identity.NodeID) {
	l.peers.mu.Lock()
	defer l.peers.mu.Unlock()
	for key, conns := range l.peers.open {
		for c := range conns {
			if c.identity.Role == role {
				list = append(list, key.id)
				break
			}
		}
	}
	return list
}
