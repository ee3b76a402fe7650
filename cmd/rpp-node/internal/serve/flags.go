package serve

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// configFile is the configuration in a data directory.
const configFile = "config.toml"

// PortsBehind is the number of ports after the --listen port that a node also uses.
const PortsBehind = 2

// nodeFlags say which node a command is about: a configuration, and what the command line
// puts over it.
type nodeFlags struct {
	Data      string `help:"Data directory of the node. Default: node.data in the configuration, or else ./rpp-node." env:"RPP_DATA" placeholder:"DIR" type:"path"`
	Config    string `help:"Configuration file (see docs/configuration.md). Default: config.toml in the data directory, or the built-in defaults if that file does not exist." env:"RPP_CONFIG" placeholder:"FILE" type:"path"`
	Name      string `help:"Name of the node. Default: node.name in the configuration, or else the host name."`
	Listen    string `help:"Address on which the API listens. Gossip uses the next port, and the local status pages use the port after that. Default: the addresses in the configuration, or else 127.0.0.1:7400. A node that joins voters on other machines uses the address of its route to them instead of 127.0.0.1." placeholder:"HOST:PORT"`
	Advertise string `help:"Host name or IP address at which other machines reach this node. Default: the advertised address in the configuration, or else the listen address." placeholder:"HOST"`
}

// load reads the configuration and puts the flags over it.
func (f *nodeFlags) load() (config.Config, error) {
	c, err := f.read()
	if err != nil {
		return c, err
	}
	data, err := cli.ExpandHome(cmp.Or(f.Data, c.Node.Data))
	if err != nil {
		return c, exit.UsageError(fmt.Errorf("node.data: %w", err))
	}
	if c, err = f.withInherited(c, data); err != nil {
		return c, err
	}
	c.Node.Data = data
	if err := applyOverrides(&c); err != nil {
		return c, err
	}
	followRoute(&c)
	if f.Name != "" {
		c.Node.Name = f.Name
	}
	if c.Node.Name == "" {
		c.Node.Name = hostName()
	}
	if f.Listen != "" {
		if err := listenOn(&c.Listen, f.Listen); err != nil {
			return c, err
		}
	}
	if f.Advertise != "" {
		host, err := hosts.Host(f.Advertise)
		if err == nil && hosts.Unspecified(host) {
			err = fmt.Errorf("%q is not an address that other machines can connect to", host)
		}
		if err != nil {
			return c, exit.UsageError(fmt.Errorf("--advertise: %w", err))
		}
		c.Listen.AdvertiseAPI = withHost(c.Listen.API, host)
		c.Listen.AdvertiseGossip = withHost(c.Listen.Gossip, host)
	}
	return c, c.Check()
}

// withInherited reads the configuration again, if an earlier release has left cluster settings for the keys that the
// file lacks. The migration of such a cluster must not take the defaults for those keys.
func (f *nodeFlags) withInherited(c config.Config, data string) (config.Config, error) {
	file := datadir.Dir(data).InheritedFile()
	text, _, err := identity.OS.Read(file, config.MaxBytes)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return c, nil
	}
	base := config.Default()
	if err == nil {
		err = config.Decode(text, &base, "delete the line")
	}
	if err != nil {
		return c, fmt.Errorf("%s: %w", file, err)
	}
	if inheriting, err := f.readOver(base); err == nil && inheriting.Check() == nil {
		return inheriting, nil
	}
	return c, nil // An inherited value conflicts with a value in the file. The cluster reports the difference.
}

// read reads the configuration file.
func (f *nodeFlags) read() (config.Config, error) { return f.readOver(config.Default()) }

// readOver takes the keys that the configuration file lacks from base.
func (f *nodeFlags) readOver(base config.Config) (config.Config, error) {
	file := f.Config
	if file == "" {
		file = f.ownFile()
	}
	r, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) && f.Config == "" {
		return base, nil
	}
	if errors.Is(err, syscall.ENOTDIR) && f.Config == "" {
		return config.Config{}, remote.NotDirectoryError(filepath.Dir(file))
	}
	if err != nil {
		return config.Config{}, exit.UsageError(fmt.Errorf("--config: %w", err))
	}
	defer r.Close()
	c, err := config.ReadOver(base, r)
	if err != nil {
		return c, fmt.Errorf("%s: %w", file, err)
	}
	return c, nil
}

// ownFile is where the data directory has its configuration.
func (f *nodeFlags) ownFile() string {
	data := f.Data
	if data == "" {
		data = config.Default().Node.Data
	}
	return filepath.Join(data, configFile)
}

// hostName is the host's name in the form that nodes' names have, or "node".
func hostName() string {
	name, _ := os.Hostname()
	name, _, _ = strings.Cut(strings.ToLower(name), ".")
	if !config.Name().MatchString(name) {
		return "node"
	}
	return name
}

// listenOn sets the three addresses that follow from one.
func listenOn(l *config.Listen, address string) error {
	clean, err := hosts.Address(address, true)
	if err != nil {
		return exit.UsageError(fmt.Errorf("--listen: %w", err))
	}
	host, text, _ := net.SplitHostPort(clean)
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil || port == 0 || port > 65535-PortsBehind {
		return exit.UsageError(fmt.Errorf("--listen: invalid port %q: expected 1 to %d, because the node also uses the next two ports", text, 65535-PortsBehind))
	}
	at := func(host string, port uint64) string { return net.JoinHostPort(host, strconv.FormatUint(port, 10)) }
	pages := "127.0.0.1" // plain HTTP never leaves the machine
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		pages = host
	}
	l.API, l.Gossip, l.HTTP = at(host, port), at(host, port+1), at(pages, port+2)
	return nil
}

// withHost is an address at another host.
func withHost(address, host string) string {
	_, port, _ := net.SplitHostPort(address)
	return net.JoinHostPort(host, port)
}

// advertised is where others reach an address of this node.
func advertised(listen, advertise string) string {
	if advertise != "" {
		return advertise
	}
	return listen
}

// sizeWarnings names the sizes that are valid, but so small that their unit was probably forgotten. The other
// sizes of the configuration have a minimum.
func sizeWarnings(s config.Store) (warnings []string) {
	const plausibleBytes = 1 << 20
	warnOf := func(key string, size config.Bytes, example string) {
		if size > 0 && size < plausibleBytes {
			warnings = append(warnings, fmt.Sprintf("%s is only %d bytes; a number without a unit counts bytes, so write a size such as '%s'", key, size, example))
		}
	}
	warnOf("store.min_free", s.MinFree, "1GiB")
	warnOf("store.ballast", s.Ballast, "64MiB")
	return warnings
}
