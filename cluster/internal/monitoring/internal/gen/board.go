package main

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"rpp-node/cluster/internal/monitoring"
	"rpp-node/cluster/metrics"
)

// source is the Prometheus that the reader of a board has chosen.
var source = common.DataSourceRef{Type: cog.ToPtr("prometheus"), Uid: cog.ToPtr("${datasource}")}

// board is a board in Grafana's words: those of the format that every version of it imports.
//
//lint:ignore SA1019 version 2 of the format is for Grafana 12 and later
func board(b monitoring.Board) (dashboard.Dashboard, error) {
	//lint:ignore SA1019 as above
	d := dashboard.NewDashboardBuilder(b.Title).
		Uid("rpp-"+strings.ReplaceAll(b.File, "_", "-")).
		Description(b.Description).
		Tags([]string{"rpp"}).
		Time("now-1h", "now").
		Refresh("30s").
		Tooltip(dashboard.DashboardCursorSyncCrosshair).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Prometheus").Type("prometheus"))
	if b.Proof {
		d.WithVariable(families())
	}
	for _, p := range b.Panels {
		d.WithPanel(panel(p))
	}
	for _, r := range b.Rows {
		d.WithRow(dashboard.NewRowBuilder(r.Title))
		for _, p := range r.Panels {
			d.WithPanel(panel(p))
		}
	}
	return d.Build()
}

// families lets the reader choose a circuit family; the default is consensus. Grafana reads the
// list from Prometheus, so a new family needs no change to a dashboard.
func families() *dashboard.QueryVariableBuilder {
	first := dashboard.StringOrArrayOfString{String: cog.ToPtr("consensus")}
	return dashboard.NewQueryVariableBuilder("proof").Label("Proof").Datasource(source).
		Query(dashboard.StringOrMap{String: cog.ToPtr("label_values(" + familySeries() + ", proof)")}).
		Refresh(dashboard.VariableRefreshOnDashboardLoad).Sort(dashboard.VariableSortAlphabeticalAsc).
		Current(dashboard.VariableOption{Selected: cog.ToPtr(true), Text: first, Value: first})
}

// familySeries selects series that every node exports from its start, one for each family.
func familySeries() string {
	return `rpp_runtime_proof_cache_hits_total{proof!~"` + strings.Join(metrics.ReservedFamilies(), "|") + `|other"}`
}

// limit colours values: red from a limit on, if there is one.
func limit(from float64) *dashboard.ThresholdsConfigBuilder {
	steps := []dashboard.Threshold{{Color: "green"}}
	if from > 0 {
		steps = append(steps, dashboard.Threshold{Value: &from, Color: "red"})
	}
	return dashboard.NewThresholdsConfigBuilder().Mode(dashboard.ThresholdsModeAbsolute).Steps(steps)
}

func panel(p monitoring.Panel) cog.Builder[dashboard.Panel] {
	if p.Figure {
		b := stat.NewPanelBuilder().Title(p.Title).Description(p.Description).Datasource(source).
			Unit(p.Unit).Thresholds(limit(p.Limit)).Height(4).Span(6).Orientation(common.VizOrientationAuto).
			ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"}))
		for i, q := range p.Queries {
			b.WithTarget(query(i, q))
		}
		return b
	}
	b := timeseries.NewPanelBuilder().Title(p.Title).Description(p.Description).Datasource(source).
		Unit(p.Unit).Min(0).Thresholds(limit(p.Limit)).Height(8).Span(12)
	if p.Limit > 0 {
		b.ThresholdsStyle(common.NewGraphThresholdsStyleConfigBuilder().Mode(common.GraphThresholdsStyleModeDashed))
	}
	for i, q := range p.Queries {
		b.WithTarget(query(i, q))
	}
	return b
}

func query(i int, q monitoring.Query) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source).RefId(string(rune('A' + i))).Expr(q.Expr).LegendFormat(q.Legend).Range()
}
