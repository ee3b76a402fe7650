package cli

import (
	"io"
	"log/slog"

	"rpp-node/cmd/rpp-node/internal/exit"
)

// NewLogger returns the logger of the prover and the verifier. Every line has target=plonky3, which
// the runbook uses as a filter.
func NewLogger(w io.Writer, level string) *slog.Logger {
	if level == "off" {
		return slog.New(slog.DiscardHandler)
	}
	l := slog.LevelInfo
	if level == "debug" {
		l = slog.LevelDebug
	}
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: l})).With("target", "plonky3")
}

// LogFailure logs the error of a failed command, with its stable code.
func LogFailure(log *slog.Logger, command string, err error) {
	code, exitCode := exit.Classify(err)
	if exitCode == exit.Rejected {
		log.Warn("rejected", "command", command, "code", code, "error", err)
		return
	}
	log.Error("failed", "command", command, "code", code, "exit", exitCode, "error", err)
}
