<!-- Maven ignores HTTPS_PROXY. run-maven.ts splits it into these variables. -->
<settings>
  <proxies>
    <proxy>
      <id>zonefall</id>
      <host>${env.PROXY_HOST}</host>
      <port>${env.PROXY_PORT}</port>
      <username>${env.PROXY_USER}</username>
      <password>${env.PROXY_PASSWORD}</password>
      <nonProxyHosts>${env.PROXY_EXCEPT}</nonProxyHosts>
    </proxy>
  </proxies>
</settings>
