<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
        <!-- Both nodes start at once, so neither needs to wait long for an existing DC. -->
        <nvpair id="options-dc-deadtime" name="dc-deadtime" value="5s"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="fence" class="stonith" type="fence_virt">
        <instance_attributes id="fence-parameters">
          <nvpair id="fence-device" name="serial_device" value="/dev/ttyS1"/>
          <nvpair id="fence-map" name="pcmk_host_map" value="node1:halab_node1;node2:halab_node2"/>
        </instance_attributes>
        <operations>
          <op id="fence-monitor" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <group id="website">
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-parameters">
            <nvpair id="vip-ip" name="ip" value="{{vip}}"/>
            <nvpair id="vip-netmask" name="cidr_netmask" value="{{prefix}}"/>
          </instance_attributes>
          <operations>
            <op id="vip-monitor" name="monitor" interval="30s"/>
          </operations>
        </primitive>
        <primitive id="apache" class="systemd" type="apache2">
          <operations>
            <op id="apache-monitor" name="monitor" interval="30s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints/>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <nvpair id="op-defaults-timeout" name="timeout" value="100s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status/>
</cib>
