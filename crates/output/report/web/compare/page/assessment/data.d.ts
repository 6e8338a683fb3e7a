// The data embedded in the page. docs/reference/output.md describes `assessment`.

type Measure = 'rto' | 'rpo';

interface Outcome {
  rto: Figure;
  rpo: Figure;
}

interface JudgedOutcome extends Outcome {
  median: Figure | undefined;
  /** On the RTO and on the RPO. */
  verdicts: TargetVerdict[];
  hasTarget: boolean;
}

interface Distribution {
  runs: number;
  median: Figure;
  tail: Figure;
  unknown_because: string | null;
  model_limit?: string;
  thresholds: { from_s: number; verdict: TargetVerdict }[];
}

type Headline = Record<Measure, Distribution>;

interface ServiceFigures extends Outcome {
  resolution_s: number | null;
  service_rto: Figure | null;
  headline: Headline | null;
  impact: Impact;
}

interface Impact {
  further_interruption_runs: number;
  further_interruptions_s: number;
  partial_outage_runs: number;
  waiting_for: string[];
  degraded_runs: number;
  degradation: {
    share_ppm: number;
    added_delay_s: number;
    duration_s: number;
    censored: boolean;
  } | null;
}

interface ClassOutcome extends Outcome {
  class: string;
  rto_disaster: string;
  rpo_disaster: string;
}

interface Phase {
  name: string;
  s: number;
  computed: boolean;
  basis: 'simulated' | 'computed' | 'assumed';
}

interface AssessedCell {
  architecture: string;
  disaster: string;
  class: string | null;
  status: 'assessed' | 'not-applicable' | 'not-injected';
  rto: Figure | null;
  rpo: Figure | null;
  per_year: number | null;
  headline: Headline | null;
  headline_phases: Phase[];
  lasts_whole_fault: boolean;
  protected_again: Figure | null;
  rpo_phases: Phase[];
  detection_delay_s?: number;
  resynchronisation_s: number | null;
  split_brain_grade: number;
  services: Record<string, ServiceFigures>;
}

interface SplitBrainRisk {
  disaster: string;
  class: string;
  grade: number;
  runs: number;
  of: number;
  mitigation: string;
}

interface Latency {
  service: string;
  p50_s: number;
  p99_s: number;
}

interface Design {
  architecture: string;
  hypothetical: boolean;
  classes: ClassOutcome[];
  site_loss: ClassOutcome | null;
  split_brain: SplitBrainRisk[];
  headline: {
    annual_downtime_s: number | null;
    downtime_margin_s: number;
    availability_ppm: number | null;
    tier: number | null;
  };
  untested_services: string[];
  protected_again: Figure | null;
  main_downtime_cause: string | null;
  is_slow_to_protect: boolean;
  link_nearly_full_percent: number | null;
  permanent_loss_probability: number | null;
  write_latency: Latency[];
  read_latency: Latency[];
  messages_per_write: number | null;
  annual_cost: number;
  cost_parts: Record<string, number>;
  stored_tb: number;
  changed_tb_per_day: number;
  link_carries_percent: number | null;
  objectives: { class: string | null; text: string; undecided: boolean }[];
}

interface Targets {
  rto_s: number | null;
  rpo_s: number | null;
  rto_by_class: Partial<Record<string, number>>;
  rpo_by_class: Partial<Record<string, number>>;
  downtime_cost: number | null;
  full_recovery: boolean;
  confidence: { share_percent: number; level_percent: number };
}

interface Miss {
  class: string;
  measure: Measure | 'objective' | 'untested';
  value?: Figure;
  by_s?: number | null;
  text?: string;
  verdict: TargetVerdict;
  runs?: number;
  unknown_because?: string | null;
  permanent_loss?: boolean;
  lasts_whole_fault?: boolean;
}

interface Verdict {
  architecture: string;
  total_cost: number;
  cost_margin: number;
  verdict: TargetVerdict;
  misses: Miss[];
  unconfirmed: Miss[];
  untested_services: string[];
}

interface Choice {
  design: string | null;
  firm: boolean;
  contenders: string[];
}

interface Recommendation extends Choice {
  beyond_restore: string[];
  for_other_classes: Choice | null;
  for_tested_services: string | null;
  max_runs: number | null;
  closest: string | null;
  by_class: { class: string; design: string | null; firm: boolean }[];
  designs: Verdict[];
}

interface Change {
  class: string;
  measure: Measure;
  from: Figure;
  to: Figure;
}

interface Assumption {
  name: string;
  subject: string | null;
  value: number | null;
  unit: string | null;
  basis: 'measured' | 'published' | 'assumed';
  source: string | null;
}

interface Assessment {
  no_fault_injected: boolean;
  inject_command: string | null;
  currency: string;
  targets: Targets;
  has_objectives: boolean;
  classes: string[];
  cells: AssessedCell[];
  designs: Design[];
  restore_limits: { class: string; rto: Figure }[];
  recommendation: { max_runs: number | null } | null;
  tier_scale: {
    standard: string;
    superseded_by: string;
    levels: { tier: number; rto_s: number | null; rpo_s: number }[];
  };
  trade_off: {
    architecture: string;
    over: string | null;
    extra_cost: number;
    gains: Change[];
    losses: Change[];
  }[];
  sensitivity: {
    assumption: string;
    factor: number;
    class: string | null;
    from: string | null;
    to: string | null;
  }[];
  assumptions: Assumption[];
}

interface ReplicationLink {
  from: string;
  to: string;
  store: string;
  synchronous: boolean;
  interval_s: number | null;
}

interface Site {
  name: string;
  region: string;
  hosts: number;
}

interface PlaneRow {
  plane: 'control' | 'data' | 'other';
  architecture: string;
  service: string;
}

interface Quantile {
  s: number | null;
  censored: boolean;
}

interface ServiceStatistics {
  runs: number;
  rto: { p50: Quantile | null; max: Quantile };
  service_downtime?: ServiceStatistics['rto'];
  service_censored?: number;
  service_noticed?: { events: number; of: number };
}

interface Year {
  architecture: string;
  service: string;
  available_ppm: number | null;
  at_least: boolean;
}

interface CellStatistics {
  not_applicable: string | null;
  objectives_missed: string[];
  services: Record<string, ServiceStatistics>;
}

declare const data: {
  /** The translations of the English texts in the other fields. */
  chinese: Record<string, string>;
  designs: { name: string; about: string; sites: { roles: [string, number][] }[] }[];
  summary: {
    planes: PlaneRow[];
    runs: number;
    assessment: Assessment;
    simulated_by?: { version: string };
    destroyed_data?: {
      architecture: string;
      disaster: string;
      runs: number;
      of: number;
      worst: { store: string; unit: string; lost: number; total: number };
    }[];
    years: Year[];
    service_years?: Year[];
    decision: {
      choices: {
        architecture: string;
        data_centres: number;
        servers: number;
        people: number;
        tonnes_co2: number;
      }[];
    } | null;
  };
};
