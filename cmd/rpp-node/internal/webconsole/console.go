package webconsole

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"time"

	"rpp-node/cluster/process/crash"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/store/tempfile"
)

// ConsoleCmd serves the console to one browser of this machine.
type ConsoleCmd struct {
	remote.Flags
	Port      uint16        `help:"Port on 127.0.0.1 on which to serve the console. Default: 0, which selects a free port." default:"0"`
	Idle      time.Duration `help:"How long a session lasts while its page is closed or hidden; at least 5s. Default: 30m." default:"30m"`
	NoBrowser bool          `help:"Print the console's address, but do not open a browser."`
}

func (c *ConsoleCmd) Help() string {
	return "The command serves a web console on this machine, and calls the cluster with your identity. The link that" +
		" it prints works only once, for one browser. Your certificate stays in this process and is not given to " +
		"the browser. The command runs until it receives SIGTERM or SIGINT (Ctrl-C).\n\nExamples:\n  rpp-node " +
		"console --as me\n  rpp-node console --data a --port 7499 --no-browser"
}

func (c *ConsoleCmd) Run(e *cli.Env) error {
	if c.Idle < 5*time.Second {
		return exit.UsageError(fmt.Errorf("--idle: %v is too short; the minimum is 5s", c.Idle))
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	address, end, err := c.serve(ctx, e)
	if err != nil {
		return err
	}
	defer end()
	if c.JSON {
		err = output.WriteJSON(e.Out, map[string]string{"address": address})
	} else {
		err = output.Line(e.Out, 0, "web console (the link works once): %s", address)
	}
	if err != nil {
		return err
	}
	if !c.NoBrowser {
		dir, remove, err := tempfile.Dir("console")
		if err == nil {
			defer remove()
			err = openBrowser(address, filepath.Join(dir, "console.html"))
		}
		if err != nil {
			fmt.Fprintf(e.Err, "cannot start a browser, so open the link yourself: %v\n", err)
		}
	}
	<-ctx.Done()
	return nil
}

// serve returns the first address. Those of later sessions go to standard error.
func (c *ConsoleCmd) serve(ctx context.Context, e *cli.Env) (address string, end func(), err error) {
	to, err := c.Open()
	if err != nil {
		return "", nil, err
	}
	l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", c.Port))
	if err != nil {
		to.Close()
		return "", nil, exit.StartUpError(err)
	}
	server := &http.Server{
		ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 64 << 10,
		ErrorLog: crash.ServerLog(slog.New(slog.NewTextHandler(e.Err, nil)), slog.LevelError),
	}
	server.Handler = (&viewer{Caller: to, flags: c.Flags}).handler().Private(ctx, c.Idle, func(path string) {
		if next := "http://" + l.Addr().String() + path; address == "" {
			address = next
		} else {
			fmt.Fprintln(e.Err, "the console session has ended; to start a new session, open", next)
		}
	})
	go server.Serve(l)
	return address, func() { server.Close(); to.Close() }, nil
}

// ServeLocal serves the console for a cluster that runs in this process, using the identity of its
// operator.
func ServeLocal(ctx context.Context, e *cli.Env, dir string, voters []string) (address string, end func(), err error) {
	c := ConsoleCmd{Flags: remote.Flags{Data: filepath.Join(dir, "voter-1"), API: voters, Timeout: 30 * time.Second}, Idle: 30 * time.Minute}
	return c.serve(ctx, e)
}

// openBrowser hands the address over in a file of the user's own: a command line is everybody's to read.
func openBrowser(address, file string) error {
	page := fmt.Appendf(nil, `<!doctype html><meta http-equiv="refresh" content="0; url=%s">`, address)
	if err := os.WriteFile(file, page, 0o600); err != nil {
		return err
	}
	opener := exec.Command("xdg-open", file)
	if runtime.GOOS == "darwin" {
		opener = exec.Command("open", file)
	}
	if err := opener.Start(); err != nil {
		return err
	}
	go opener.Wait()
	return nil
}
