package internalv1

import (
	"fmt"
	"log/slog"

	"rpp-node/cluster/api/internal/redact"
)

// These methods hide the secret fields (those marked debug_redact) of a message from the packages fmt, log/slog and
// encoding/json. Every message that contains such a field, directly or in a nested message, needs them.

func (x *JoinRequest) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *JoinRequest) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *JoinRequest) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *JoinResponse) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *JoinResponse) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *JoinResponse) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *RenewIssuerResponse) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *RenewIssuerResponse) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *RenewIssuerResponse) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *StoreWitnessRequest) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *StoreWitnessRequest) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *StoreWitnessRequest) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *StoreCircuitRequest) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *StoreCircuitRequest) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *StoreCircuitRequest) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *ChunkResponse) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *ChunkResponse) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *ChunkResponse) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *GossipKeyRequest) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *GossipKeyRequest) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *GossipKeyRequest) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *Grant) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *Grant) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *Grant) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *LeaderMessage) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *LeaderMessage) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *LeaderMessage) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *Piece) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *Piece) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *Piece) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *Fragment) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *Fragment) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *Fragment) MarshalJSON() ([]byte, error) { return redact.JSON(x) }

func (x *WorkerMessage) Format(f fmt.State, _ rune)   { redact.Format(f, x) }
func (x *WorkerMessage) LogValue() slog.Value         { return redact.LogValue(x) }
func (x *WorkerMessage) MarshalJSON() ([]byte, error) { return redact.JSON(x) }
