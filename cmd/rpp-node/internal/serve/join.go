package serve

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
)

// joinTimeout is how long the request for a certificate may make no progress.
const joinTimeout = 60 * time.Second

// JoinCmd is 'rpp-node join', which exchanges a join token for the identity of a node or a user.
type JoinCmd struct {
	nodeFlags
	Token string `arg:"" help:"Join token from 'rpp-node tokens create', or - to read the token from standard input."`
	JSON  bool   `help:"Print the result as JSON."`
	entranceFlags
}

// entranceFlags name where the voters are reached, besides the addresses that a token or a data
// directory names.
type entranceFlags struct {
	Peers []string `help:"API addresses of voters, or of a TCP load balancer in front of them; one address is enough. Use this flag when the voters cannot be reached at their own addresses, or when all of them have moved at once." env:"RPP_PEERS" placeholder:"HOST:PORT,..."`
	API   []string `name:"api" help:"Like --peers, but used only for joining. A worker or a user keeps the addresses that were used to join." env:"RPP_API" placeholder:"HOST:PORT,..."`
}

// entrances lists the addresses to join through.
func (f *entranceFlags) entrances() ([]string, error) {
	peers, err := remote.ParseAddresses("--peers", f.Peers)
	if err != nil {
		return nil, err
	}
	api, err := remote.ParseAddresses("--api", f.API)
	return append(peers, api...), err
}

func (c *JoinCmd) Help() string {
	return "The token determines the cluster and the role. For a node (voter or worker), the command creates a data " +
		"directory for 'rpp-node start' or 'rpp-node worker'. For a user (validator, operator or auditor), it " +
		"creates an identity directory, and remembers it so that other commands need no --as; see 'rpp-node identity'. In both cases, --data names " +
		"the directory.\n\nExamples:\n  rpp-node join \"$TOKEN\" --data b --name b --listen 127.0.0.1:7410\n  " +
		"rpp-node join - --data me < token\n  rpp-node join \"$TOKEN\" --data me --api balancer.example.org:443"
}

// tokenFileMax bounds what holds a token: in UTF-16 it takes twice its length.
const tokenFileMax = 2*identity.MaxTokenBytes + 64

// readToken reads a token as it arrives from files, mails and terminals: in another
// encoding, in quotes, broken into lines.
func readToken(text string) (identity.Token, error) {
	if !strings.Contains(text, "\x00") { // a shell's $(...) drops the zeros of UTF-16, and the marks stay
		text = strings.TrimPrefix(strings.TrimPrefix(text, "\xff\xfe"), "\xfe\xff")
	}
	b, err := plaintext.UTF8([]byte(text))
	if err != nil {
		return identity.Token{}, fault.New(fault.CodeToken, "join token: %w", err)
	}
	return identity.ParseToken(strings.Trim(strings.Join(strings.Fields(string(b)), ""), `"'`))
}

// joinResult is what the command prints.
type joinResult struct {
	Cluster string `json:"cluster"`
	Role    string `json:"role"`
	Name    string `json:"name"`
	ChainID uint64 `json:"chain_id"`
	Data    string `json:"data"`

	Remembered bool `json:"remembered"`
}

func (c *JoinCmd) Run(e *cli.Env) error {
	if c.Token == "-" {
		b, err := fileio.Read("-", tokenFileMax)
		if err != nil {
			return err
		}
		c.Token = string(b)
	}
	t, err := readToken(c.Token)
	if err != nil {
		return err
	}
	peers, err := c.entrances()
	if err != nil {
		return err
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	var m *datadir.Membership
	var data, next string
	isRemembered := false
	if t.Role.Node() {
		k, err := c.load()
		if err != nil {
			return err
		}
		data = k.Node.Data
		if m, err = c.joinNode(ctx, t, c.load, peers); err != nil {
			return err
		}
		next = c.runCommand(commandOf(t.Role), data)
	} else {
		if data = c.Data; data == "" {
			data = t.Role.String()
		}
		if m, err = join(ctx, t, bootstrap.Joining{Data: data, Peers: peers}); err != nil {
			return err
		}
		next, isRemembered = "rpp-node status", rememberUser(e, data, m)
		if _, outranked := remote.Outranking(data); outranked || !isRemembered {
			next += " --as " + cli.ShellQuote(data)
		}
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &joinResult{Cluster: m.Cluster, Role: m.Role, Name: m.Name, ChainID: m.ChainID, Data: data, Remembered: isRemembered})
	}
	if isRemembered {
		data += ", and is remembered for later commands"
	}
	fmt.Fprintf(e.Out, "joined cluster %s as %s; the identity is in %s\nnext: %s\n", m.Cluster, t.Role.One(), data, next)
	return nil
}

// commandOf is the command that runs a node of a role.
func commandOf(r identity.Role) string {
	if r == identity.Worker {
		return "worker"
	}
	return "start"
}

// joinNode spends a token for a node and keeps its configuration, including the settings that a voter inherits.
func (f *nodeFlags) joinNode(ctx context.Context, t identity.Token, load func() (config.Config, error), peers []string) (*datadir.Membership, error) {
	k, err := load()
	if err != nil {
		return nil, err
	}
	chosen := f.chooseAddress(ctx, &k.Listen, hosts.Union(peers, t.Seeds))
	m, err := f.joinAs(ctx, t, chosen, bootstrap.Joining{
		Data: k.Node.Data, Name: k.Node.Name, Peers: peers,
		APIAddress: advertised(k.Listen.API, k.Listen.AdvertiseAPI), GossipAddress: advertised(k.Listen.Gossip, k.Listen.AdvertiseGossip),
	})
	if err != nil {
		return nil, err
	}
	if chosen {
		if err := keepChoice(k); err != nil {
			return nil, err
		}
	}
	k.Node.Name = m.Name
	_, err = f.keep(bootstrap.WithClusterSettings(identity.OS, k), identity.OS)
	return m, err
}

// joinAs joins as a node. The machines of one image may have the same host name, so a worker that was given neither an
// address nor a name takes a longer name if another node has its host name.
func (f *nodeFlags) joinAs(ctx context.Context, t identity.Token, choseAddress bool, j bootstrap.Joining) (*datadir.Membership, error) {
	m, err := join(ctx, t, j)
	if isNameInUse(err) && choseAddress && t.Role == identity.Worker && f.Name == "" && j.Name == hostName() {
		j.Name = fmt.Sprintf("%.25s-%.6s", j.Name, strings.ToLower(rand.Text()))
		m, err = join(ctx, t, j)
	}
	if mayJoinLater(err) {
		return nil, exit.StartUpError(err)
	}
	return m, err
}

// isNameInUse is false for the name of a drained or quarantined worker, which must not return under another name.
func isNameInUse(err error) bool {
	return fault.Is(err, fault.CodeField) && strings.Contains(err.Error(), "is in use by another node")
}

// mayJoinLater reports whether a refusal ends when another node leaves, so that a supervisor should try again.
func mayJoinLater(err error) bool {
	return fault.Is(err, fault.CodeTooBig) || fault.Is(err, fault.CodeField) && fault.Of(err).RetryAfter > 0
}

// join spends a token.
func join(ctx context.Context, t identity.Token, j bootstrap.Joining) (*datadir.Membership, error) {
	if err := notMember(j.Data); err != nil && !j.Again {
		return nil, err
	}
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: remote.Stretched(joinTimeout)})
	j.Token, j.Version, j.Disk, j.Now, j.Rand, j.Dial = t, buildinfo.Version, identity.OS, time.Now, rand.Reader, remote.Dial
	j.Retrying = remote.NoteRetry
	return bootstrap.Join(ctx, j)
}
