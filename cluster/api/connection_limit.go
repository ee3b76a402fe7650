package api

import (
	"net/http"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// Refuse answers a request whose connection exceeds a limit of the node. It is a transport.RefusalHandler.
func (s *Server) Refuse(out http.ResponseWriter, r *http.Request, why *transport.Refusal) {
	err := connectionLimitError(why)
	r, _ = trimResentSuffix(r)
	if routes[r.URL.Path] == nil {
		refusePage(out, err)
		return
	}
	s.writeError(newResponseWriter(out, false), r, err)
}

// connectionLimitError chooses the code by what the clients of every release do with it. A user whose own processes fill
// the limit waits for them. Every other caller must repeat the call, if possible at another node.
func connectionLimitError(why *transport.Refusal) *fault.Error {
	isUser := why.Role != identity.Anonymous && !why.Role.Node()
	if !isUser || why.Scope == transport.ScopeNode {
		e := fault.New(fault.CodeStarting, "the node accepts no further connection: %v", why).After(electionRetry)
		e.Remedy = "try again later, or call another voter"
		return e
	}
	owner := callerAtLimit
	if why.Scope == transport.ScopeTenant {
		owner = tenantAtLimit
	}
	e := fault.New(fault.CodeOverload, "%s %s%s", owner, why.Open, connectionsAtLimit).After(overloadRetry)
	e.Remedy = "run fewer processes at once, or make their calls through one client"
	return e
}
