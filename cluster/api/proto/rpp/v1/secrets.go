package rppv1

import (
	"fmt"
	"log/slog"

	"rpp-node/cluster/api/internal/redact"
)

// These methods hide the secret fields (those marked debug_redact) of a message from the packages fmt and log/slog.
// Every message that contains such a field, directly or in a nested message, needs them.

func (x *CreateTokenResponse) Format(f fmt.State, _ rune) { redact.Format(f, x) }
func (x *CreateTokenResponse) LogValue() slog.Value       { return redact.LogValue(x) }

func (x *SubmitRequest) Format(f fmt.State, _ rune) { redact.Format(f, x) }
func (x *SubmitRequest) LogValue() slog.Value       { return redact.LogValue(x) }

func (x *RegisterCircuitRequest) Format(f fmt.State, _ rune) { redact.Format(f, x) }
func (x *RegisterCircuitRequest) LogValue() slog.Value       { return redact.LogValue(x) }

func (x *StorePieceRequest) Format(f fmt.State, _ rune) { redact.Format(f, x) }
func (x *StorePieceRequest) LogValue() slog.Value       { return redact.LogValue(x) }

func (x *GetCircuitResponse) Format(f fmt.State, _ rune) { redact.Format(f, x) }
func (x *GetCircuitResponse) LogValue() slog.Value       { return redact.LogValue(x) }
