package cli

import (
	"io"
	"log/slog"

	"rpp-node/cmd/rpp-node/internal/exit"
)

// NewLogger is the log of prover and verifier: every line has target=plonky3, by which the
// runbook filters.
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

// LogFailure logs how a command ended that did not succeed, with its stable code.
func LogFailure(log *slog.Logger, command string, err error) {
	code, exitCode := exit.Classify(err)
	if exitCode == exit.Rejected {
		log.Warn("rejected", "command", command, "code", code, "error", err)
		return
	}
	log.Error("failed", "command", command, "code", code, "exit", exitCode, "error", err)
}
