package serve

import (
	"bytes"
	"crypto/rand"
	"encoding/base32"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
)

// InitCmd is 'rpp-node init', which creates a cluster and the data directory of its first voter.
type InitCmd struct {
	nodeFlags
	Cluster    string   `help:"ID of the new cluster, in lower-case letters, digits and hyphens. Default: rpp." default:"rpp"`
	ChainID    *uint64  `name:"chain-id" help:"ID of the blockchain that the cluster's proofs are bound to. Default: 0, which is for development." placeholder:"0"`
	Floor      *float64 `name:"security-floor" help:"Minimum proven bits of security for jobs of the built-in circuits. 'circuits enable' sets the minimum for users' circuits. Default: 100." placeholder:"100"`
	MinVersion *uint32  `name:"min-version" help:"Refuse superseded circuit versions below N even to a caller who accepts them, as 'rpp-node cluster min-version' does. Default: refuse them unless the caller accepts them." placeholder:"N"`
	Passphrase string   `name:"passphrase-file" help:"File that contains the passphrase with which to encrypt the root CA key. Default: the value of RPP_PASSPHRASE, or else a generated passphrase that is printed once." placeholder:"FILE" type:"path"`
	JSON       bool     `help:"Print the result as JSON."`
}

func (c *InitCmd) Help() string {
	return "The command creates these items in the data directory: config.toml, the cluster's certificate authority " +
		"(CA) and gossip key, the identity of the first voter, the identity of the first operator (in the " +
		"subdirectory operator), and root.sealed.\n\nThe file root.sealed contains the private key of the root CA," +
		" encrypted with a passphrase. Store the file and the passphrase away from the node. The node does not " +
		"need them, but you do: for 'rpp-node root sign' once a year, and for 'rpp-node recover' if every voter is" +
		" lost.\n\nThe file config.toml lists every configuration key with a comment: " + strings.Join(configKeys(), ", ") + ".\n\n" +
		"Examples:\n" +
		"  rpp-node init --data a --name a --listen 127.0.0.1:7400\n" +
		"  rpp-node init --data /var/lib/rpp --cluster prod --chain-id 7 --listen 0.0.0.0:7400 --advertise a.example.net"
}

// configKeys lists the keys of a configuration file.
func configKeys() (keys []string) {
	c := reflect.TypeFor[config.Config]()
	for i := range c.NumField() {
		section := c.Field(i)
		for j := range section.Type.NumField() {
			keys = append(keys, section.Tag.Get("toml")+"."+section.Type.Field(j).Tag.Get("toml"))
		}
	}
	return keys
}

// initResult is what the command prints.
type initResult struct {
	Cluster    string `json:"cluster"`
	Node       string `json:"node"`
	Data       string `json:"data"`
	Config     string `json:"config"`
	Operator   string `json:"operator"`
	Root       string `json:"sealed_root"`
	Passphrase string `json:"passphrase,omitempty" type:"path"`
}

func (c *InitCmd) Run(e *cli.Env) error {
	k, err := c.load()
	if err != nil {
		return err
	}
	if c.ChainID != nil {
		k.Cluster.ChainID = *c.ChainID
	}
	if c.Floor != nil {
		k.Cluster.SecurityFloor = *c.Floor
	}
	if err := c.setMinVersion(&k); err != nil {
		return err
	}
	if err := k.Check(); err != nil {
		return err
	}
	if err := identity.CheckCluster(c.Cluster); err != nil {
		return exit.UsageError(fmt.Errorf("--cluster: %w", err))
	}
	if err := notMember(k.Node.Data); err != nil {
		return err
	}
	if err := bootstrap.CheckUnfounded(identity.OS, k.Node.Data); err != nil {
		return exit.UsageError(err)
	}
	passphrase, made, err := c.passphrase()
	if err != nil {
		return err
	}
	return c.found(e, k, identity.OS, passphrase, made)
}

// setMinVersion applies --min-version. The node reads the minimum from its configuration at its first start, so the
// flag cannot differ from a configuration file that this command does not write.
func (c *InitCmd) setMinVersion(k *config.Config) error {
	if c.MinVersion != nil && *c.MinVersion != k.Cluster.MinVersion {
		file, foreign, err := c.configPlace(*k)
		if err != nil {
			return err
		}
		if foreign {
			return exit.UsageError(fmt.Errorf("--min-version: this command does not change %s; set min_version = %d in its section [cluster] instead", file, *c.MinVersion))
		}
		k.Cluster.MinVersion = *c.MinVersion
	}
	if newest := circuit.NewestVersion(); k.Cluster.MinVersion > newest {
		return exit.UsageError(fmt.Errorf("the minimum circuit version is %d, but the newest circuit version of this release is %d", k.Cluster.MinVersion, newest))
	}
	return nil
}

// found makes the data directory. It may be interrupted anywhere and repeated: until people
// have all that they need, the directory belongs to no cluster.
func (c *InitCmd) found(e *cli.Env, k config.Config, disk identity.FS, passphrase string, made bool) error {
	r := initResult{Cluster: c.Cluster, Node: k.Node.Name, Data: k.Node.Data, Operator: datadir.OperatorDir(k.Node.Data), Root: datadir.RootFile(k.Node.Data)}
	_, err := bootstrap.Found(bootstrap.Founding{
		Config: k, Cluster: c.Cluster, Passphrase: []byte(passphrase), Disk: disk, Now: time.Now, Rand: rand.Reader,
		HandOver: func(sealed []byte) (err error) {
			if err := disk.WriteAtomic(r.Root, sealed, 0o600); err != nil {
				return err
			}
			if r.Config, err = c.keep(k, disk); err != nil || !made {
				return err
			}
			r.Passphrase = passphrase
			if c.JSON {
				return output.WriteJSON(e.Out, &r)
			}
			_, err = fmt.Fprintf(e.Out, "passphrase of %s (save it now; it is not shown again): %s\n", r.Root, passphrase)
			return err
		},
	})
	switch {
	case err != nil:
		return err
	case c.JSON && made:
		return nil
	case c.JSON:
		return output.WriteJSON(e.Out, &r)
	}
	_, err = fmt.Fprintf(e.Out, "created cluster %s; its first voter is %s, and the identity of its first operator is in %s\nnext: %s\n",
		r.Cluster, r.Node, r.Operator, c.runCommand("start", r.Data))
	return err
}

// passphrase finds what seals the root, or makes it.
func (c *InitCmd) passphrase() (text string, made bool, err error) {
	if c.Passphrase != "" {
		text, err = admin.ReadNewPassphrase("--passphrase-file", c.Passphrase)
		return text, false, err
	}
	if text := os.Getenv("RPP_PASSPHRASE"); text != "" {
		return admin.PassphraseCandidates([]byte(text))[0], false, nil
	}
	b := make([]byte, 20)
	if _, err := rand.Read(b); err != nil {
		return "", false, err
	}
	return strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(b)), true, nil
}

// keep writes the configuration to the data directory, unless somebody has written one
// there or --config names one that lies elsewhere. One that is as this program writes it is
// of a run that was interrupted. A file that is left alone gets overrides instead.
func (f *nodeFlags) keep(c config.Config, disk identity.FS) (file string, err error) {
	file, foreign, err := f.configPlace(c)
	if err != nil {
		return file, err
	}
	if foreign {
		return file, f.keepOverrides(c, disk)
	}
	var b bytes.Buffer
	if err := c.Write(&b); err != nil {
		return "", err
	}
	return file, disk.WriteAtomic(file, b.Bytes(), 0o600)
}

// configPlace returns the node's configuration file, and whether that file is the user's own, which must not be rewritten.
func (f *nodeFlags) configPlace(c config.Config) (file string, foreign bool, err error) {
	if f.Config != "" {
		return f.Config, true, nil
	}
	file = filepath.Join(c.Node.Data, configFile)
	old, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return file, false, nil
	}
	return file, err == nil && !writtenHere(old), err
}

// runCommand returns the command line that runs the node in a data directory with the same configuration.
func (f *nodeFlags) runCommand(command, data string) string {
	line := "rpp-node " + command + " --data " + cli.ShellQuote(data)
	if f.Config != "" {
		line += " --config " + cli.ShellQuote(f.Config)
	}
	return line
}

// writtenHere says whether a configuration is exactly what this program makes of it.
func writtenHere(file []byte) bool {
	c, err := config.Read(bytes.NewReader(file))
	var again bytes.Buffer
	return err == nil && c.Write(&again) == nil && bytes.Equal(again.Bytes(), file)
}

// notMember refuses a directory that belongs to a cluster already.
func notMember(data string) error {
	m, err := datadir.ReadMembership(identity.OS, data)
	switch {
	case err == nil:
		return exit.UsageError(fmt.Errorf("%s already belongs to cluster %s: name another directory with --data", data, m.Cluster))
	case errors.Is(err, datadir.ErrNotMember):
		return nil
	}
	return err
}

// interrupted says whether a directory that belongs to no cluster has an identity already.
func interrupted(data string) bool {
	_, err := os.Stat(filepath.Join(data, "identity"))
	return err == nil
}

// lacks says what is missing in the directory of a founder that has never run; empty if
// nothing is. Afterwards people have moved their files to where they want them.
func (f *nodeFlags) lacks(k config.Config) string {
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	file := filepath.Join(k.Node.Data, configFile)
	if _, missing := os.Stat(file); err != nil || !m.Founder || f.Config != "" || !errors.Is(missing, fs.ErrNotExist) {
		return ""
	}
	text := file + " is missing, so the node uses the default configuration and the addresses from the command line"
	if _, err := os.Stat(datadir.RootFile(k.Node.Data)); errors.Is(err, fs.ErrNotExist) {
		text += fmt.Sprintf("; %s is also missing: if 'rpp-node init' was interrupted, delete %s and run it again", datadir.RootFile(k.Node.Data), k.Node.Data)
	}
	return text
}
