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
	"regexp"
	"strconv"
	"strings"
	"time"

	"rpp-node/prover/kernels"
)

// A cluster is three voters and a worker of one program on the loopback interface. It uses only the commands and
// metrics that every release keeps. Its processes end with its session.
type cluster struct {
	s             *session
	name, program string
	statusURLs    []string // one for each node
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

func (c *cluster) start() error {
	for _, node := range []struct{ name, role string }{{founder, "voter"}, {"b", "voter"}, {"c", "voter"}, {"w", "worker"}} {
		if err := c.addNode(node.name, node.role); err != nil {
			return fmt.Errorf("node %s: %w", node.name, err)
		}
	}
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
	return line(c.s.command(c.program, append([]string{"cluster", "token", "create", role, "--data", c.dir(founder)}, flags...)...))
}

// addNode creates a node, starts it, and waits until it is ready.
func (c *cluster) addNode(name, role string) error {
	port, err := freePorts()
	if err != nil {
		return err
	}
	flags := []string{"--data", c.dir(name), "--name", name, "--listen", address(port)}
	create := []string{"init", "--security-floor=40"} // The floor admits the profile fast.
	if name != founder {
		token, err := c.token(role)
		if err != nil {
			return err
		}
		create = []string{"join", token}
	}
	if err := c.s.run(c.program, append(create, flags...)...); err != nil {
		return err
	}
	if err := slowElections(c.s.path(filepath.Join(c.dir(name), "config.toml"))); err != nil {
		return err
	}
	serve := []string{"start"}
	if role == "worker" {
		serve = []string{"worker", "--threads=1"}
	}
	cmd := c.s.command(c.program, append(serve, flags...)...)
	if kernels.Selected() == kernels.AVX512.String() {
		// A device would choose its Poseidon2 kernel by a short trial, and an unlucky choice would slow all its proofs.
		cmd.Env = append(os.Environ(), kernels.Variable+"=avx512-integer")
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
	url := "http://" + address(port+2)
	c.statusURLs = append(c.statusURLs, url)
	return awaitReady(url, ended)
}

func awaitReady(url string, ended <-chan struct{}) error {
	expired := time.After(startLimit)
	for {
		_, err := get(url + "/health/ready")
		if err == nil {
			return nil
		}
		select {
		case <-ended:
			return errors.New("it ended before it was ready")
		case <-expired:
			return fmt.Errorf("it was not ready after %v: %w", startLimit, err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

var electionSetting = regexp.MustCompile(`(?m)^(# *)?raft_election_timeout = .*$`)

// slowElections edits a node's configuration, so that a busy machine causes no election.
func slowElections(config string) error {
	text, err := os.ReadFile(config)
	if err != nil {
		return err
	}
	return os.WriteFile(config, electionSetting.ReplaceAll(text, []byte("raft_election_timeout = '1s'")), 0o600)
}

// cpuTime returns the CPU time that the nodes and their devices have used. Outside Linux, it lacks the running devices.
func (c *cluster) cpuTime() (time.Duration, error) {
	var seconds float64
	for _, url := range c.statusURLs {
		metrics, err := get(url + "/metrics")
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
				return 0, fmt.Errorf("read the metrics of %s: %w", url, err)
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

// freePorts returns the first of the three consecutive ports that a node needs. They are below the ports that the system
// gives to outgoing connections, so they stay free until the node starts.
func freePorts() (int, error) {
	var err error
	for range 100 {
		port := 20000 + rand.IntN(10000)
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
