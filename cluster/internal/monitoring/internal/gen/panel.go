package main

import (
	"maps"
	"slices"
	"strconv"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"rpp-node/cluster/internal/monitoring"
	"rpp-node/prover/definition/spec"
)

// steps colours a panel's values: red below its least value, and from its limit on.
func steps(p monitoring.Panel) []dashboard.Threshold {
	list := []dashboard.Threshold{{Color: "green"}}
	if p.Least > 0 {
		list = []dashboard.Threshold{{Color: "red"}, {Value: &p.Least, Color: "green"}}
	}
	if p.Limit > 0 {
		list = append(list, dashboard.Threshold{Value: &p.Limit, Color: "red"})
	}
	return list
}

func thresholds(p monitoring.Panel) *dashboard.ThresholdsConfigBuilder {
	return dashboard.NewThresholdsConfigBuilder().Mode(dashboard.ThresholdsModeAbsolute).Steps(steps(p))
}

// coloured overrides the thresholds of a series with one colour.
func coloured(colour string) []dashboard.DynamicConfigValue {
	always := dashboard.ThresholdsConfig{Mode: dashboard.ThresholdsModeAbsolute, Steps: []dashboard.Threshold{{Color: colour}}}
	return []dashboard.DynamicConfigValue{{Id: "thresholds", Value: always}}
}

// levels shows the values 0, 1 and so on as words.
func levels(names []string) []dashboard.ValueMapping {
	m := &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: map[string]dashboard.ValueMappingResult{}}
	for i, name := range names {
		m.Options[strconv.Itoa(i)] = dashboard.ValueMappingResult{Text: &name}
	}
	return []dashboard.ValueMapping{{ValueMap: m}}
}

// figure shows the present value of each series.
func figure(p monitoring.Panel) *stat.PanelBuilder {
	b := stat.NewPanelBuilder().Title(p.Title).Description(p.Description).Datasource(source).
		Unit(p.Unit).Thresholds(thresholds(p)).Height(5).Orientation(common.VizOrientationAuto).GraphMode(common.BigValueGraphModeNone).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"}))
	if p.Queries[0].Legend != "" {
		b.TextMode(common.BigValueTextModeValueAndName)
	}
	if p.Empty != "" {
		b.NoValue(p.Empty)
	}
	if p.Levels != nil {
		b.Mappings(levels(p.Levels))
	}
	if p.BuiltInLimit {
		b.OverrideByRegexp("/^("+spec.Registered+"|"+spec.Aggregate+")$/", coloured("green"))
	}
	for _, legend := range slices.Sorted(maps.Keys(p.Colours)) {
		b.OverrideByName(legend, coloured(p.Colours[legend]))
	}
	for i, q := range p.Queries {
		b.WithTarget(query(i, q).Instant())
	}
	return b
}

// graph shows series over time, with a table of their names and values. It draws points, because the end of a long
// proof or a single failure gives no line.
func graph(p monitoring.Panel) *timeseries.PanelBuilder {
	latest := "last" // A series that has ended, such as that of a node that has gone, then shows no value.
	if p.Measurements {
		latest = "lastNotNull"
	}
	b := timeseries.NewPanelBuilder().Title(p.Title).Description(p.Description).Datasource(source).
		Unit(p.Unit).Thresholds(thresholds(p)).Height(8).ShowPoints(common.VisibilityModeAlways).PointSize(3).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true).DisplayMode(common.LegendDisplayModeTable).
			Placement(common.LegendPlacementRight).Calcs([]string{latest, "max"})).
		Tooltip(common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderDescending))
	if p.Logarithmic {
		b.ScaleDistribution(common.NewScaleDistributionConfigBuilder().Type(common.ScaleDistributionLog).Log(10))
	} else {
		b.Min(0)
	}
	if p.Empty != "" {
		b.NoValue(p.Empty)
	}
	if p.Levels != nil {
		b.Mappings(levels(p.Levels)).Max(float64(len(p.Levels) - 1)).Decimals(0)
	}
	if p.Limit > 0 {
		b.ThresholdsStyle(common.NewGraphThresholdsStyleConfigBuilder().Mode(common.GraphThresholdsStyleModeDashed))
	}
	for i, q := range p.Queries {
		b.WithTarget(query(i, q).Range())
	}
	return b
}

func query(i int, q monitoring.Query) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source).RefId(string(rune('A' + i))).Expr(q.Expr).LegendFormat(q.Legend)
}
