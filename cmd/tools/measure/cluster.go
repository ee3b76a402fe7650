package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"rpp-node/prover/platform/kernels"
)

// A cluster is some nodes of one program on the loopback interface. It uses only the commands and metrics that every
// release keeps. Its processes end with its session.
type cluster struct {
	s             *session
	name, program string
	nodes         []node

	// These fields are optional.
	settings []string // lines of TOML for every node
	wrapper  []string // a command that executes each node
	network  *network // carries the connections to the nodes
	logs     string   // a folder for a log of each node, instead of the session's log
}

type node struct {
	name, statusURL string
	pid             int
	ended           <-chan struct{}
}

// These are the names of the first voter and of the validator that submits the jobs.
const (
	founder = "a"
	client  = "client"
)

// startLimit ends the wait for a node that hangs.
const startLimit = 10 * time.Minute

// statusClient has no proxy, because it calls only the loopback interface.
var statusClient = &http.Client{Transport: &http.Transport{}, Timeout: time.Minute}

func (c *cluster) dir(node string) string { return filepath.Join(c.name, node) }

// start starts three voters, and a worker with the given flags.
func (c *cluster) start(workerFlags ...string) error {
	for _, name := range []string{founder, "b", "c"} {
		if err := c.addNode(name, "voter"); err != nil {
			return err
		}
	}
	if err := c.addNode("w", "worker", workerFlags...); err != nil {
		return err
	}
	return c.admitClient()
}

func (c *cluster) admitClient() error {
	if err := c.s.run(c.program, "circuits", "enable", "--data", c.dir(founder)); err != nil {
		return err
	}
	token, err := c.token("validator", "--tenant=measure")
	if err != nil {
		return err
	}
	return c.s.run(c.program, "join", token, "--data", c.dir(client))
}

func (c *cluster) token(role string, flags ...string) (string, error) {
	return line(c.s.command(c.program, append([]string{"tokens", "create", role, "--data", c.dir(founder)}, flags...)...))
}

// addNode launches a node, and waits until it is ready.
func (c *cluster) addNode(name, role string, serveFlags ...string) error {
	if err := c.launch(name, role, serveFlags...); err != nil {
		return fmt.Errorf("node %s: %w", name, err)
	}
	return c.nodes[len(c.nodes)-1].awaitReady()
}

// launch creates a node, and starts its process.
func (c *cluster) launch(name, role string, serveFlags ...string) error {
	port, err := freePorts()
	if err != nil {
		return err
	}
	flags := []string{"--data", c.dir(name), "--name", name, "--listen", address(port)}
	ownLink := &link{}
	if err := c.configure(name, port, ownLink); err != nil {
		return err
	}
	if err := c.create(name, role, flags); err != nil {
		return err
	}
	serve := []string{"start"}
	if role == "worker" {
		serve = []string{"worker", "--threads=1"}
	}
	words := slices.Concat(c.wrapper, []string{c.program}, serve, flags, serveFlags)
	cmd := c.s.command(words[0], words[1:]...)
	if kernels.Selected() == kernels.AVX512.String() {
		// A device would choose its Poseidon2 kernel by a short trial, and an unlucky choice would slow all its proofs.
		cmd.Env = append(os.Environ(), kernels.Variable+"=avx512-integer")
	}
	if c.logs != "" {
		log, err := os.Create(filepath.Join(c.logs, name+".log"))
		if err != nil {
			return err
		}
		defer log.Close()
		cmd.Stderr = log
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // The log has the reason.
		close(ended)
	}()
	c.s.tb.Cleanup(func() {
		_ = cmd.Process.Kill() // It fails only if the node has ended.
		<-ended
	})
	if c.network != nil {
		c.network.attach(cmd.Process.Pid, ownLink)
	}
	c.nodes = append(c.nodes, node{name: name, statusURL: "http://" + address(port+2), pid: cmd.Process.Pid, ended: ended})
	return nil
}

// configure writes a node's configuration before the node exists, because the cluster records the address with which it joins.
func (c *cluster) configure(name string, port int, ownLink *link) error {
	lines := append([]string{
		"cluster.security_floor = 40.0",         // The floor admits the profile fast.
		"advanced.raft_election_timeout = '1s'", // A busy machine must cause no election.
	}, c.settings...)
	if c.network != nil {
		proxy, err := c.network.proxy(address(port), ownLink)
		if err != nil {
			return err
		}
		lines = append(lines, fmt.Sprintf("listen.advertise_api = '%s'", proxy))
	}
	dir := c.s.path(c.dir(name))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "config.toml"), []byte(strings.Join(lines, "\n")+"\n"), 0o600)
}

func (c *cluster) create(name, role string, flags []string) error {
	create := []string{"init"}
	if name != founder {
		token, err := c.token(role)
		if err != nil {
			return err
		}
		create = []string{"join", token}
	}
	return c.s.run(c.program, append(create, flags...)...)
}

func (n node) awaitReady() error {
	expired := time.After(startLimit)
	for {
		_, err := get(n.statusURL + "/health/ready")
		if err == nil {
			return nil
		}
		select {
		case <-n.ended:
			return fmt.Errorf("node %s ended before it was ready", n.name)
		case <-expired:
			return fmt.Errorf("node %s was not ready after %v: %w", n.name, startLimit, err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// cpuTime returns the CPU time that the nodes and their devices have used. Outside Linux, it lacks the running devices.
func (c *cluster) cpuTime() (time.Duration, error) {
	var seconds float64
	for _, n := range c.nodes {
		metrics, err := get(n.statusURL + "/metrics")
		if err != nil {
			return 0, err
		}
		for entry := range strings.Lines(metrics) {
			if !strings.HasPrefix(entry, "rpp_cluster_cpu_seconds_total{") {
				continue
			}
			_, text, _ := strings.Cut(entry, "} ")
			value, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
			if err != nil {
				return 0, fmt.Errorf("read the metrics of %s: %w", n.name, err)
			}
			seconds += value
		}
	}
	if seconds == 0 {
		return 0, fmt.Errorf("the nodes of the %s report no CPU time", c.name)
	}
	return time.Duration(seconds * float64(time.Second)), nil
}

func get(url string) (string, error) {
	response, err := statusClient.Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", url, response.Status)
	}
	return string(body), err
}

func address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// Nodes get their ports from these blocks of three, which are below the ports that the system gives to outgoing connections.
const firstPort, portBlocks = 20000, 3000

// lastBlock makes the blocks consecutive, because a node that is still starting has not yet bound its ports.
var lastBlock = rand.IntN(portBlocks)

// freePorts returns the first of the three consecutive ports that a node needs.
func freePorts() (int, error) {
	var err error
	for range 100 {
		lastBlock = (lastBlock + 1) % portBlocks
		port := firstPort + 3*lastBlock
		if err = errors.Join(tryPort(port), tryPort(port+1), tryPort(port+2)); err == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("find three free ports: %w", err)
}

func tryPort(port int) error {
	listener, err := net.Listen("tcp", address(port))
	if err != nil {
		return err
	}
	defer listener.Close()
	packets, err := net.ListenPacket("udp", address(port))
	if err != nil {
		return err
	}
	return packets.Close()
}
