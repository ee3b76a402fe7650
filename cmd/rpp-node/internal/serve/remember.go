package serve

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remembered"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// rememberUser remembers the identity that a user has just received, and reports whether it did. The token is
// spent by now, so a failure is only a warning.
func rememberUser(e *cli.Env, dir string, m *datadir.Membership) bool {
	if isDevCluster(m) {
		return false
	}
	earlier, _ := remembered.Identity() // A record that cannot be read is replaced.
	switch err := remembered.SetIdentity(dir); {
	case errors.Is(err, remembered.ErrOff):
		return false
	case err != nil:
		_ = output.Line(e.Err, 0, "warning: the identity is not remembered, so commands need --as: %v", err)
		return false
	}
	if _, err := remote.MembershipIn(earlier); earlier != "" && earlier != absolute(dir) && err == nil {
		_ = output.Line(e.Err, 0, "note: this identity replaces the remembered identity; to go back, run: rpp-node identity use %s", cli.ShellQuote(earlier))
	}
	return true
}

// isDevCluster reports whether 'rpp-node dev' runs a member's cluster. Such a member must not replace the remembered
// identity of a real cluster.
func isDevCluster(m *datadir.Membership) bool {
	return m.Cluster == devCluster && !slices.ContainsFunc(m.Voters, func(address string) bool { return !strings.HasPrefix(address, "127.") })
}

// devAnnouncement tells the user's other commands about a development cluster.
type devAnnouncement struct {
	claim *remembered.DevClaim // nil if they cannot be told
	err   error                // why they cannot be told
}

// announceDev makes other commands wait for the cluster that this process is about to start.
func announceDev() *devAnnouncement {
	claim, err := remembered.ClaimDev()
	return &devAnnouncement{claim, err}
}

// ready lets the commands call the cluster.
func (a *devAnnouncement) ready(r *devResult) {
	if a.claim == nil {
		return
	}
	if a.err = a.claim.Publish(remembered.Dev{Operator: absolute(r.Operator), Validator: absolute(r.Validator), API: r.API}); a.err != nil {
		a.withdraw()
	}
}

func (a *devAnnouncement) withdraw() {
	if a.claim != nil {
		a.claim.Release()
	}
}

// obstacle says why commands without --as do not call the cluster. It is empty if they do.
func (a *devAnnouncement) obstacle(r *devResult) string {
	switch other, ok := remote.Outranking(r.Validator); {
	case other.Err != nil:
		return other.Err.Error()
	case ok:
		return fmt.Sprintf("they use %s", other)
	}
	if a.err != nil {
		return a.err.Error()
	}
	return ""
}
