@import dev.quorumgate.http.pages.view.PageLayout
@param PageLayout frame
@param String telemetryPath
!{var base = frame.baseUrl();}
!{var host = base.replaceFirst("^[a-z]+://", "");}
!{var address = host.contains("/") ? host.substring(0, host.indexOf('/')) : host;}
!{var prefix = host.contains("/") ? host.substring(host.indexOf('/')) : "";}
!{var scheme = base.startsWith("https:") ? "https" : "http";}
<section class="first" id="first">
<h1>No metrics yet</h1>
<p>Run a job or push a metric, and it will show up here within seconds. Deleted groups are in the <a href="trash">trash</a>.</p>
<h2>Watch a job</h2>
@template.copyable(base = frame.baseUrl(), text = frame.curlCommandPrefix() + " -fsSO " + base + "/quorumgate-run && chmod +x quorumgate-run\n./quorumgate-run backup --url " + base + " --every 1d -- echo done", what = "the commands that install and try the wrapper")
<p><a href="docs?page=docs/jobs.md#wrap-a-job">quorumgate-run</a> reports the start, the result and the output of the command after <code>--</code>. Set <code>--every</code> to the job's interval. To be notified when a run fails or is missed, <a href="docs?page=docs/alerts.md">set up alerts</a>.@if(frame.isAuthenticated()) It reads its password from <a href="docs?page=docs/jobs.md#with-tls-and-a-password"><code>/etc/quorumgate-run.conf</code></a>.@endif</p>
<h2>From a shell</h2>
@template.copyable(base = frame.baseUrl(), text = "echo \"some_metric 3.14\" | " + frame.curlCommandPrefix() + " --data-binary @- " + base + "/metrics/job/some_job", what = "the curl command")
@template.credentials(frame = frame)
<h2>Scrape with Prometheus</h2>
@template.copyable(base = frame.baseUrl(), text = "scrape_configs:\n  - job_name: quorumgate\n    scrape_interval: 15s\n    honor_labels: true\n    scheme: " + scheme + "\n    metrics_path: " + prefix + telemetryPath + "\n    static_configs:\n      - targets: [\"" + address + "\"]", what = "the scrape configuration")
<h2>From Python</h2>
@template.copyable(base = frame.baseUrl(), text = "from prometheus_client import CollectorRegistry, Gauge, push_to_gateway\n\nregistry = CollectorRegistry()\nGauge('job_last_success_unixtime', 'Last success', registry=registry).set_to_current_time()\ntry:\n    push_to_gateway('" + base + "', job='some_job', registry=registry, timeout=10)\nexcept Exception as error:\n    print('cannot push:', error)", what = "the Python code")
<h2>From Go</h2>
@template.copyable(base = frame.baseUrl(), text = "done := prometheus.NewGauge(prometheus.GaugeOpts{\n\tName: \"job_last_success_unixtime\",\n\tHelp: \"Last success\",\n})\ndone.SetToCurrentTime()\nclient := &http.Client{Timeout: 10 * time.Second}\nif err := push.New(\"" + base + "\", \"some_job\").Client(client).Collector(done).Push(); err != nil {\n\tlog.Print(\"cannot push: \", err)\n}", what = "the Go code")
<h2>From Java</h2>
@template.copyable(base = frame.baseUrl(), text = "Gauge done = Gauge.builder().name(\"job_last_success_unixtime\").help(\"Last success\").register();\ndone.set(System.currentTimeMillis() / 1000.0);\ntry {\n    PushGateway.builder().address(\"" + host + "\")" + (scheme.equals("https") ? ".scheme(Scheme.HTTPS)" : "") + ".job(\"some_job\").build().push();\n} catch (IOException e) {\n    System.err.println(\"cannot push: \" + e);\n}", what = "the Java code")
</section>
